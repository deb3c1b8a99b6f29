import CNGHTTP2
import NIOCore

extension HTTP2Handler {
    /// Ensures that submitted frames are flushed in this turn of the event loop.
    final func setNeedsFlush() {
        // A read burst ends with a flush of its own.
        guard !self.isReading, !self.isFlushScheduled, !self.isClosed else { return }
        self.isFlushScheduled = true
        self.loop.assumeIsolated().execute {
            self.isFlushScheduled = false
            self.flush()
        }
    }

    /// Writes nghttp2's pending frames to the channel while the channel is writable.
    ///
    /// Output beyond the channel's high watermark stays inside nghttp2 as messages that have not
    /// been framed, so a peer that does not read costs no more than the watermark and what senders
    /// are allowed to queue.
    final func flush() {
        guard let context = self.context, !self.isClosed, !self.isWritingToChannel else { return }
        let start = self.writtenBytes
        repeat {
            guard context.channel.isWritable else { return self.releaseOutput() }
            guard self.writtenBytes - start < Self.turnBytesMax else { return self.flushLater() }
            if self.pacer?.isExhausted == true, self.hasLongOutput { return self.flushLater() }
            self.gather()
            guard self.output.readableBytes > 0 else { break }
            self.writeToChannel(context)
        } while self.isOutputFull && !self.isClosed
        self.releaseOutput()
        self.flushed()
        self.closeIfDone(context)
    }

    /// Frees a large output buffer, because the connection may now be idle or stalled for a long time.
    private final func releaseOutput() {
        if self.output.capacity > Self.idleOutputBytesMax { self.output = ByteBuffer() }
        self.outputPaused()
    }

    /// Resumes the flush after the event loop has polled its other connections.
    ///
    /// The loop polls only when it has no task to run, so an immediate task would prevent the poll.
    private final func flushLater() {
        if !self.isFlushScheduled {
            self.isFlushScheduled = true
            let resume = {
                self.isFlushScheduled = false
                self.flush()
            }
            if let pacer = self.pacer {
                pacer.afterPoll(resume)
            } else {
                self.loop.assumeIsolated().scheduleTask(in: .microseconds(50), resume)
            }
        }
        // This comes last, or the calls that it starts would schedule an immediate flush.
        self.flushed()
    }

    /// Moves frames from nghttp2 into `output` until there are none or the chunk is full.
    private final func gather() {
        self.isOutputFull = false
        while !self.isOutputFull {
            var bytes: UnsafePointer<UInt8>?
            let count = nghttp2_session_mem_send(self.session, &bytes)
            if count < 0 {
                self.fail(
                    "HTTP/2 session failed: \(String(cString: nghttp2_strerror(Int32(count))))"
                )
                return
            }
            guard count > 0 else { return }
            self.output.writeBytes(UnsafeRawBufferPointer(start: bytes, count: count))
            self.correctGoAway(at: self.output.writerIndex - count)
            self.isOutputFull = self.output.readableBytes >= Self.outputChunkBytes
        }
    }

    /// If the frame at `start` is a GOAWAY, raises its last stream to the last one that was accepted.
    ///
    /// A client sends the later streams again. nghttp2 chooses the number when it queues a GOAWAY of its own,
    /// as after a flood of resets, and then goes on to accept streams.
    private final func correctGoAway(at start: Int) {
        let (typeIndex, lastStreamIndex) = (start + 3, start + 9)
        let type = self.output.getInteger(at: typeIndex, as: UInt8.self)
        guard type == UInt8(NGHTTP2_GOAWAY.rawValue),
            let last = self.output.getInteger(at: lastStreamIndex, as: Int32.self),
            last < self.lastAcceptedStreamID
        else { return }
        self.output.setInteger(self.lastAcceptedStreamID, at: lastStreamIndex)
        // nghttp2 drops those streams, and their client must not wait for them.
        self.closesAfterFlush = true
    }

    private final func writeToChannel(_ context: ChannelHandlerContext) {
        let count = self.output.readableBytes
        self.writtenBytes += count
        self.pacer?.spend(count)
        let promise = self.writePromise(upTo: self.writtenBytes)
        self.isWritingToChannel = true
        context.writeAndFlush(self.wrapOutboundOut(self.output), promise: promise)
        self.isWritingToChannel = false
        // The socket usually took it already; then this reuses the memory instead of allocating.
        self.output.clear()
    }

    private final func closeIfDone(_ context: ChannelHandlerContext) {
        guard !self.isClosed, !self.lingers else { return }
        let isDone =
            nghttp2_session_want_read(self.session) == 0
            && nghttp2_session_want_write(self.session) == 0
        if self.closesAfterFlush || isDone {
            context.close(promise: nil)
        }
    }

    /// Tells nghttp2 the length of a stream's next DATA frame.
    final func readData(_ stream: HTTP2Stream, limit: Int, flags: inout UInt32) -> Int {
        let available = stream.outbound.byteCount
        if available == 0, !stream.outboundEnded {
            stream.isDataDeferred = true
            return Int(NGHTTP2_ERR_DEFERRED.rawValue)
        }
        let count = min(available, limit)
        flags |= NGHTTP2_DATA_FLAG_NO_COPY.rawValue
        if count == available, stream.outboundEnded {
            flags |= NGHTTP2_DATA_FLAG_EOF.rawValue
            self.lastDataTaken(stream, flags: &flags)
        }
        return count
    }

    /// Writes a DATA frame for nghttp2: its nine header bytes, then `count` bytes of the stream.
    final func writeData(
        _ stream: HTTP2Stream,
        frameHeader: UnsafePointer<UInt8>,
        count: Int
    ) -> Int32 {
        // The stream was reset, and its output discarded, while this frame waited.
        guard count <= stream.outbound.byteCount else {
            return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue
        }
        if self.output.readableBytes >= Self.outputChunkBytes {
            self.isOutputFull = true
            return NGHTTP2_ERR_WOULDBLOCK.rawValue
        }
        // One allocation for a long message is cheaper than a copy at each doubling.
        self.output.reserveCapacity(
            min(self.output.writerIndex + stream.outbound.byteCount + 256, Self.outputChunkBytes)
        )
        self.output.writeBytes(UnsafeRawBufferPointer(start: frameHeader, count: 9))
        stream.outbound.write(count, into: &self.output)
        self.dataSent(stream, count: count)
        return 0
    }

    /// Tells nghttp2 that a deferred stream has more data or has ended.
    final func resumeData(_ stream: HTTP2Stream) {
        if stream.isDataDeferred {
            stream.isDataDeferred = false
            nghttp2_session_resume_data(self.session, stream.id)
        }
        self.setNeedsFlush()
    }
}
