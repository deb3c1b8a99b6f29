import YAMLFiles

/// Tells Compose files from others with services or images, such as the values of a chart.
enum ComposeFile {
    private static let topLevelKeys: Set = [
        "configs", "name", "networks", "secrets", "version", "volumes",
    ]
    /// The keys of a service in any version of the format.
    private static let serviceKeys: Set<String> = [
        "annotations", "attach", "blkio_config", "build", "cap_add", "cap_drop", "cgroup",
        "cgroup_parent", "command", "configs", "container_name", "cpu_count", "cpu_percent",
        "cpu_period", "cpu_quota", "cpu_rt_period", "cpu_rt_runtime", "cpu_shares", "cpus",
        "cpuset", "credential_spec", "depends_on", "deploy", "develop", "device_cgroup_rules",
        "devices", "dns", "dns_opt", "dns_search", "dockerfile", "domainname", "entrypoint",
        "env_file", "environment", "expose", "extends", "external_links", "extra_hosts", "gpus",
        "group_add", "healthcheck", "hostname", "image", "init", "ipc", "isolation", "label_file",
        "labels", "links", "log_driver", "log_opt", "logging", "mac_address", "mem_limit",
        "mem_reservation", "mem_swappiness", "memswap_limit", "models", "net", "network_mode",
        "networks", "oom_kill_disable", "oom_score_adj", "pid", "pids_limit", "platform", "ports",
        "post_start", "pre_start", "pre_stop", "privileged", "profiles", "provider", "pull_policy",
        "pull_refresh_after", "read_only", "restart", "runtime", "scale", "secrets", "security_opt",
        "shm_size", "stdin_open", "stop_grace_period", "stop_signal", "storage_opt", "sysctls",
        "tmpfs", "tty", "ulimits", "use_api_socket", "user", "userns_mode", "uts", "volume_driver",
        "volumes", "volumes_from", "working_dir",
    ]

    static func matches(_ document: YAMLValue) -> Bool {
        Self.services(of: document).contains {
            !$0.value.keyNames.isDisjoint(with: Self.serviceKeys)
        }
    }

    static func services(of document: YAMLValue) -> [YAMLEntry] {
        if let services = document["services"] { return services.entries }
        // Version 1 has its services at the top, and each names its image or the source of one.
        let entries = document.entries.filter {
            !Self.topLevelKeys.contains($0.key) && !$0.key.hasPrefix("x-")
        }
        let areServices = entries.map(\.value).allSatisfy {
            $0["image"]?.string != nil || $0["build"] != nil || $0["extends"] != nil
        }
        return areServices ? entries : []
    }

    /// Refuses a key that Compose does not have, because it may hold the members or their settings.
    static func checkKeys(ofService service: YAMLValue) throws(YAMLError) {
        for entry in service.entries
        where !Self.serviceKeys.contains(entry.key) && !entry.key.hasPrefix("x-") {
            throw YAMLError(
                at: entry.position,
                "a Compose service has no key \(entry.key); if this file is for another tool, give the manifest or the command line that it produces"
            )
        }
    }
}
