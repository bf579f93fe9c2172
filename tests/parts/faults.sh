# real nodes under crashes, partitions, full disks and power cuts; tests/faults/options.rs has the options (as root)
need_root
need "${fault_programs[@]}"
if [ $# -gt 0 ]; then
  step "real nodes under faults: $*"
  fault_tests "$@"
  return
fi
step "loss is found where nodes do not wait for their disks"
fault_tests --self-test
step "real nodes under faults"
fault_tests --duration 40 --power-cuts 2
step "their alarms come and go"
fault_tests --alarms --duration 1 --only kill,partition,full-disk,clock-ahead,clock-start
