import CPlatform
import Glibc

extension Files {
    /// Writes a part of a file to the device and waits for it; 0 or an error number.
    ///
    /// It makes nothing durable. It spreads a large write over time: a sync of another file waits for all
    /// that is queued at the device. A later sync does not repeat an error that is returned here.
    package static func writeBack(_ descriptor: Int32, _ range: Range<Int>) -> Int32 {
        let code = tern_write_back(descriptor, range.lowerBound, range.count)
        return [ENOSYS, EINVAL, EPERM, EOPNOTSUPP].contains(code) ? 0 : code
    }
}
