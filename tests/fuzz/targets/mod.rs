//! The fuzz targets. Each takes any bytes, and panics if a parser breaks a rule. `tests/it/harness/fuzz_seeds.rs` runs them on
//! their seeds.

mod images;
mod imports;
mod irc;
mod markup;
mod telnet;

use chat_import::ImportFormat;

pub type Target = fn(&[u8]);

/// Returns the target for a folder of `tests/fuzz/seeds`.
pub fn named(name: &str) -> Target {
    match name {
        "heif" => images::heif,
        "import-irc" => |input| imports::run(ImportFormat::Irc, input),
        "import-json" => |input| imports::run(ImportFormat::Json, input),
        "import-mattermost" => |input| imports::run(ImportFormat::Mattermost, input),
        "import-slack" => |input| imports::run(ImportFormat::Slack, input),
        "irc" => irc::run,
        "jpeg" => images::jpeg,
        "markdown" => markup::markdown,
        "png" => images::png,
        "slack-markup" => markup::slack,
        "telnet" => telnet::run,
        "webp" => images::webp,
        _ => panic!("there is no fuzz target {name}"),
    }
}
