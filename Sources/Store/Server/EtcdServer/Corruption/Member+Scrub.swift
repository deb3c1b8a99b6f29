import Backends
import Platform

extension Member {
    /// Verifies in the background the values that the start did not read, at up to 100 MiB a second.
    func scrub() {
        guard self.database.hasUnverifiedRows else { return }
        WorkThread().run { [database = self.database, logger = self.logger] in
            do throws(LMDBError) {
                try database.scrub { Pause.milliseconds(10) }
                logger.info("verified the backend's checksums")
            } catch {
                logger.warn(
                    "cannot verify the backend's checksums",
                    .text("error", error.description)
                )
            }
        }
    }
}
