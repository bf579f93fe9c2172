# simulates 1,000 clusters in an optimised build, and as many with alerts; `--cluster` or `--alerts` chooses one, `--seeds N` simulates N, and `--seed N` repeats one
case "${1:-}" in
  --cluster) tests=(no_acknowledged_message); shift ;;
  --alerts) tests=(no_accepted_alert); shift ;;
  *) tests=(no_acknowledged_message no_accepted_alert) ;;
esac
case "${1:---seeds} ${2:-1000}" in
  "--seeds "[0-9]*) export CHAT_SIMULATION_SEEDS=${2:-1000}; profile=release ;;
  "--seed "[0-9]*) export CHAT_SIMULATION_SEED=${2:?give the seed}; profile=dev ;;
  *) fail "usage: ./test simulation [--cluster | --alerts] [--seeds N | --seed N]" ;;
esac
cargo test --locked --profile "$profile" --package chat-node -- --nocapture "${tests[@]}"
