/// The unit templates of `units/`, embedded so that `tern` renders from anywhere.
///
/// Generated: edit the files and run
/// `TERN_REFRESH_SNAPSHOTS=1 scripts/test Clusters`.
package enum UnitTemplates {
    /// `units/member.service.template`.
    package static let member = #"""
        # {{unit}}: rendered by `tern units render` from {{file}}; render it again instead of editing.
        #
        # With Type=notify a member counts as started only when it serves requests, which in a new cluster
        # requires a quorum. Starting the members one at a time and waiting for each therefore blocks
        # forever. TimeoutStartSec=0 lets a member wait for its peers. The command
        #     systemctl start --no-block {{target}}
        # starts the cluster without blocking.
        {{links}}
        [Unit]
        Description={{description}}
        Documentation=https://etcd.io/docs/
        {{network}}
        PartOf={{target}}
        StartLimitIntervalSec={{start-limit-interval}}
        StartLimitBurst={{start-limit-burst}}

        [Service]
        Type={{type}}
        NotifyAccess=main
        WorkingDirectory={{working-directory}}
        {{environment}}
        ExecStart={{exec-start}}
        Restart={{restart}}
        RestartSec={{restart-delay}}
        TimeoutStartSec=0
        TimeoutStopSec={{timeout-stop}}
        {{watchdog}}
        KillSignal={{kill-signal}}
        KillMode=mixed
        LimitNOFILE={{open-files}}
        Slice={{slice}}
        SyslogIdentifier={{identifier}}
        LogExtraFields=TERN_CLUSTER={{cluster}} TERN_MEMBER={{member}}
        {{account}}
        {{storage}}
        {{hardening}}

        [Install]
        WantedBy={{target}}

        """#

    /// `units/cluster.target.template`.
    package static let target = #"""
        # {{unit}}: rendered by `tern units render` from {{file}}; render it again instead of editing.
        #
        # Start it without blocking, because members become ready only once there is a quorum:
        #     systemctl start --no-block {{unit}}
        # Each host needs only its own services installed: Wants= ignores missing units.
        [Unit]
        Description={{description}}
        Documentation=https://etcd.io/docs/
        # With default dependencies, a boot would wait for this target, and this target for a quorum.
        DefaultDependencies=no
        Conflicts=shutdown.target
        Before=shutdown.target
        {{wants}}

        [Install]
        WantedBy={{wanted-by}}

        """#

    /// `units/cluster.slice.template`.
    package static let slice = #"""
        # {{unit}}: rendered by `tern units render` from {{file}}; render it again instead of editing.
        [Unit]
        Description={{description}}
        Documentation=https://etcd.io/docs/

        [Slice]
        CPUAccounting=yes
        IOAccounting=yes
        MemoryAccounting=yes
        TasksAccounting=yes

        """#
}
