# Runs the measurements of this folder one after the other, so that they do not disturb each other.
set -euo pipefail
cd "$(dirname "$0")/.."
exec node --test --test-reporter=spec --test-concurrency=1 clients/*.test.mjs
