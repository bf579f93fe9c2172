# the format of all code, and the lints and types of all but Rust
step "Rust: format"
cargo fmt --all --check

npm_packages
step "TypeScript and JavaScript: types, lints and format"
npm --prefix web run --silent check

need shellcheck
step "./test: lints"
# The parts share their variables, which shellcheck cannot follow.
shellcheck --shell=bash --exclude=SC2034,SC2154 test .ci/run tests/parts/*.sh tests/parts/lib/*.sh tests/monitors/*.sh tests/readme.sh bench/run

typed_files=(bench/compare)
# The types of this client come from a library that only `./test mcp` installs.
files=("${typed_files[@]}" tests/releases/maker tests/e2e/ready-made/mcp_client.py)
python_packages python ruff==0.17.9 mypy==2.5.0
step "Python: lints, format and types"
"$target/python/bin/ruff" check --no-cache "${files[@]}"
"$target/python/bin/ruff" format --check --no-cache "${files[@]}"
"$target/python/bin/mypy" --strict --cache-dir "$target/mypy" "${typed_files[@]}"
# mypy takes only one main module at a time.
"$target/python/bin/mypy" --strict --cache-dir "$target/mypy" tests/releases/maker
