# `--seeds N` simulates N clusters in an optimised build; `--seed N` repeats one
case "${1:-} ${2:-}" in
  "--seeds "[0-9]*) export CHAT_SIMULATION_SEEDS=$2; profile=release ;;
  "--seed "[0-9]*) export CHAT_SIMULATION_SEED=$2; profile=dev ;;
  *) fail "usage: ./test simulation --seeds N | --seed N" ;;
esac
cargo test --locked --profile "$profile" --package chat-node no_acknowledged_message -- --nocapture
