# simulates 1,000 clusters in an optimised build; `--seeds N` simulates N, and `--seed N` repeats one
case "${1:---seeds} ${2:-1000}" in
  "--seeds "[0-9]*) export CHAT_SIMULATION_SEEDS=${2:-1000}; profile=release ;;
  "--seed "[0-9]*) export CHAT_SIMULATION_SEED=${2:?give the seed}; profile=dev ;;
  *) fail "usage: ./test simulation [--seeds N | --seed N]" ;;
esac
cargo test --locked --profile "$profile" --package chat-node no_acknowledged_message -- --nocapture
