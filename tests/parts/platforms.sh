# type-checks the programs for macOS, with the packages' features
mac=aarch64-apple-darwin
if [ ! -d "$(rustc --print target-libdir --target $mac)" ]; then
  step "installing Rust's library for macOS"
  rustup target add $mac
fi
step "the programs pass the type check for macOS"
# Nothing is linked, so `true` stands in for the C compiler, and no SDK is needed.
CC_aarch64_apple_darwin=true AR_aarch64_apple_darwin=true SDKROOT=/ MACOSX_DEPLOYMENT_TARGET=11.0 \
  cargo check --quiet --locked --package chat --no-default-features --target $mac --target-dir "$target/macos"
