# Runs the long acceptance tests every week (docs/internals/testing.md).
name: Accept
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: swift:6.3-bookworm
      # The tests create namespaces and cgroups, and start a systemd of their own.
      options: --init --privileged
      # The runner's conda installs kube-apiserver.
      volumes: ["/usr/share/miniconda:/usr/share/miniconda"]
    env:
      TERN_DEBUG_INFO: none
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The test library fetches from this checkout, which Git refuses for a shallow one.
          fetch-depth: 0
      - name: Prepare the container
        run: |
          git config --global --add safe.directory "*"
          ln -s /usr/share/miniconda/bin/conda /usr/local/bin/conda
          sysctl -e kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install the systems of the examples
        run: |
          apt-get update -qq
          DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends \
            default-jdk-headless galera-4 gcc golang-go mariadb-server patroni postgresql python3-etcd \
            python3-pip python3-psycopg2 python3-pymysql python3-redis redis-server rsync
      - name: Unpack the NATS of Debian 13, because that of Debian 12 is too old
        run: |
          mkdir -p /opt/nats/{lists/partial,cache}
          cd /opt/nats
          echo "deb http://deb.debian.org/debian trixie main" >sources.list
          apt=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=-
            -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD/cache")
          "${apt[@]}" update
          "${apt[@]}" download nats-server
          dpkg -x nats-server*.deb .
          ln -s "$PWD/usr/sbin/nats-server" /usr/local/bin
      - run: scripts/accept long ${{ matrix.part }} ${{ strategy.job-total }}
