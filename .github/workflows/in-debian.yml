# Runs a test command as root on Debian 12, whose packages the tests install. The runner's Ubuntu has its browsers only as snaps.
name: Tests in Debian

on:
  workflow_call:
    inputs:
      node: { type: number, required: true }
      command: { type: string, required: true }
      timeout-minutes: { type: number, required: true }

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.timeout-minutes }}
    container:
      image: node:${{ inputs.node }}-bookworm
      # Tests mount disks, make network namespaces and listen on ::1. Without --init, a killed orphan would stay a zombie.
      options: --privileged --init --ulimit nofile=65536 --sysctl net.ipv6.conf.all.disable_ipv6=0
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Prepare the container
        run: |
          # These directories belong to the runner's user, so git and Firefox would refuse them.
          chown -R 0:0 "$GITHUB_WORKSPACE" "$HOME"
          # Tests keep programs and overlay mounts in /dev/shm. Docker limits it to 64 MB, and forbids programs there.
          mount -o remount,exec,size=75% /dev/shm
          # A cgroup that contains processes cannot pass the memory controller to its children. This shell moves first, so that
          # no new process appears there. A process that has ended meanwhile cannot be moved.
          mkdir /sys/fs/cgroup/init
          echo $$ > /sys/fs/cgroup/init/cgroup.procs
          xargs -rn1 < /sys/fs/cgroup/cgroup.procs > /sys/fs/cgroup/init/cgroup.procs || true
          echo +memory > /sys/fs/cgroup/cgroup.subtree_control
          # The tests do not install these packages, because an ordinary machine has them.
          sh tools/setup/install-debian.sh fonts-dejavu-core procps systemd
          npm install --global npm@11
      # A missing program fails the run at once. Without these abilities, tests would skip themselves, and fail it only at its end.
      - name: Check that no test will be skipped
        run: |
          unshare --net --mount mount -t tmpfs check /mnt
          systemd-analyze --version
          setpriv --reuid 65534 stat "$GITHUB_WORKSPACE/package.json"
          mkdir /sys/fs/cgroup/check
          echo 512M > /sys/fs/cgroup/check/memory.max
          rmdir /sys/fs/cgroup/check
      - run: ${{ inputs.command }}
