use std::io::Write;

use flate2::Compression;
use flate2::write::GzEncoder;

use super::*;
use crate::cli::admin::import::history::ImportedHistory;
use crate::cli::admin::import::test_support::{folder_with, transcript};
use crate::protocol::Ts;

const ONE_LINE: &str = "2021-01-05 10:00:00\tkim\thello\n";

fn options() -> IrcOptions {
    IrcOptions {
        room: None,
        encoding: WINDOWS_1252,
        zone: TimeZone::UTC,
        is_single_file: false,
    }
}

fn import(
    files: &[(&str, impl AsRef<[u8]>)],
    options: &IrcOptions,
) -> Result<ImportedHistory, ReadError> {
    let mut archive = Archive::default();
    read(folder_with(files).path(), options, &mut archive)?;
    Ok(archive.into_history())
}

#[test]
fn an_irssi_log_has_days_actions_colours_and_mixed_encodings() {
    let log: &[u8] = b"23:00 <kim> before any date\n\
        --- Log opened Thu Dec 31 23:58:00 2020\n\
        23:58 -!- lee [lee@host.example] has joined #ops\n\
        23:59 <@kim> \x0304,01red\x03, \x02bold\x02 caf\xc3\xa9\r\n\
        --- Day changed Fr Jan 01 2021\n\
        00:01 < lee|afk> caf\xe9\n\
        00:01 < lee|afk> caf\xe9\n\
        00:02  * Kim waves\n\
        00:03 <+kim> rm *.o *a*\n\
        00:04 <kim:@#ops> operators only\n\
        00:05 -!- kim changed the topic of #ops to: new year\n\
        noise\n\
        --- Log closed Fri Jan 01 00:06:00 2021\n";
    let history = import(&[("libera/#ops.log", log)], &options()).unwrap();
    assert_eq!(
        transcript(&history),
        [
            "ops kim: red, bold café",
            "ops lee_afk: café",
            "ops lee_afk: café",
            "ops kim: *waves*",
            "ops kim: ```\nrm *.o *a*\n```",
            "ops kim sets the topic: new year",
        ]
    );
    assert_eq!(history.events[1].ts, Ts(1_609_459_260_000_000));
    let skipped = [
        (Skipped::UndatedMessages, 1),
        (Skipped::Notices, 2),
        (Skipped::UnknownLines, 1),
    ];
    assert_eq!(history.skipped, skipped.into());
}

#[test]
fn a_weechat_log_continues_its_rotated_file() {
    let mut rotated = GzEncoder::new(Vec::new(), Compression::fast());
    rotated.write_all(ONE_LINE.as_bytes()).unwrap();
    let log = "2021-01-06 09:00:00\t-->\tlee (lee@host.example) has joined #ops\n\
        2021-01-06 09:00:01\t@lee\tmorning\n\
        2021-01-06 09:00:02\t *\tlee yawns\n\
        2021-01-06 09:00:03\t--\tlee has changed topic for #ops from \"a\" to \"b\"\n";
    let files = [
        ("irc.libera.#ops.weechatlog", log.as_bytes().to_vec()),
        ("irc.libera.#ops.weechatlog.1.gz", rotated.finish().unwrap()),
    ];
    assert_eq!(
        transcript(&import(&files, &options()).unwrap()),
        [
            "ops kim: hello",
            "ops lee: morning",
            "ops lee: *yawns*",
            "ops lee sets the topic: b"
        ]
    );
}

#[test]
fn private_queries_stay_out_even_with_a_chosen_room() {
    let room = RoomName::parse("old").ok();
    let files = ["#ops.log", "kim.log", "irc.libera.kim.weechatlog"].map(|name| (name, ONE_LINE));
    let many = IrcOptions { room, ..options() };
    let history = import(&files, &many).unwrap();
    assert_eq!(transcript(&history), ["old kim: hello"]);
    assert_eq!(history.skipped[&Skipped::OtherLogs], 2);

    let single = IrcOptions {
        is_single_file: true,
        ..many
    };
    assert_eq!(
        single.room_for(Path::new("renamed.txt")).as_deref(),
        Some("old")
    );
    assert_eq!(
        single.room_for(Path::new("irc.libera.kim.weechatlog")),
        None
    );
}

#[test]
fn unreadable_logs_are_errors() {
    for (name, content, expected) in [
        (
            "#ops.log",
            "\n--- Day changed soon\n",
            "#ops.log, line 2: has an unknown date",
        ),
        (
            "#ops.log",
            "[10:00] <kim> hello\n",
            "#ops.log: has no line in the default format",
        ),
        (
            "#ops.log.gz",
            ONE_LINE,
            "#ops.log.gz, line 1: cannot be read",
        ),
    ] {
        let error = import(&[(name, content)], &options())
            .err()
            .unwrap()
            .to_string();
        assert!(error.contains(expected), "{error}");
    }
}
