use chat_protocol::Ts;

use super::*;
use crate::history::ImportedHistory;
use crate::test_support::{events, first_id, folder_with, gzip, tar_gz, transcript};

const ONE_LINE: &str = "2021-01-05 10:00:00\tkim\thello\n";

fn options() -> IrcOptions {
    IrcOptions {
        room: None,
        encoding: WINDOWS_1252,
        zone: TimeZone::UTC,
    }
}

fn import(
    files: &[(&str, impl AsRef<[u8]>)],
    options: &IrcOptions,
) -> Result<ImportedHistory, ReadError> {
    import_path(folder_with(files).path(), options)
}

fn import_path(path: &Path, options: &IrcOptions) -> Result<ImportedHistory, ReadError> {
    let mut archive = Archive::default();
    read(&[path.to_owned()], options, &mut archive)?;
    Ok(archive.into_history().unwrap())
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
    assert_eq!(events(&history)[1].ts, Ts(1_609_459_260_000_000));
    let skipped = [
        (Skipped::UndatedMessages, 1),
        (Skipped::Notices, 2),
        (Skipped::UnknownLines, 1),
    ];
    assert_eq!(history.skipped.counts, skipped.into());
}

#[test]
fn a_weechat_log_continues_its_rotated_file() {
    let log = "2021-01-06 09:00:00\t-->\tlee (lee@host.example) has joined #ops\n\
        2021-01-06 09:00:01\t@lee\tmorning\n\
        2021-01-06 09:00:02\t *\tlee yawns\n\
        2021-01-06 09:00:03\t--\tlee has changed topic for #ops from \"a\" to \"b\"\n";
    let files = [
        ("irc.libera.#ops.weechatlog", log.as_bytes().to_vec()),
        ("irc.libera.#ops.weechatlog.1.gz", gzip(ONE_LINE.as_bytes())),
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
    assert_eq!(history.skipped.counts[&Skipped::OtherLogs], 2);

    let folder = folder_with(&files);
    let alone = |name: &str| import_path(&folder.path().join(name), &many);
    assert_eq!(
        transcript(&alone("irc.libera.kim.weechatlog").unwrap()),
        [""; 0]
    );
    let refusal = alone("kim.log").err().unwrap().to_string();
    assert!(refusal.contains("private query"), "{refusal}");

    let packed = folder_with(&[("logs", tar_gz(&files)), ("notes.txt", ONE_LINE.into())]);
    for name in ["logs", "notes.txt"] {
        let history = import_path(&packed.path().join(name), &many).unwrap();
        assert_eq!(transcript(&history), ["old kim: hello"], "{name}");
    }
}

#[test]
fn a_single_query_is_refused_wherever_its_name_has_the_nick() {
    let room = RoomName::parse("old").ok();
    let chosen = IrcOptions { room, ..options() };
    let alone = |name: &str| {
        let folder = folder_with(&[(name, ONE_LINE)]);
        import_path(&folder.path().join(name), &chosen)
    };
    for name in [
        "lee_libera_kim_20210105.log",
        "Libera-Kim.log",
        "kim (1).log",
    ] {
        let refusal = alone(name).err().expect(name).to_string();
        assert!(refusal.contains("private query"), "{refusal}");
    }
    assert_eq!(
        transcript(&alone("skimmed.log").unwrap()),
        ["old kim: hello"]
    );
}

#[test]
fn every_program_tells_the_same_story() {
    let logs = [
        (
            "irssi/#ops.log",
            "--- Log opened ter jan 05 10:00:00 2021\n\
            10:02 \x049/-\x04g!\x049/-\x04g \x04;/kim\x04g has joined \x04c#ops\x04c\n\
            10:02 \x048/<\x04g \x04>/kim\x04g\x048/>\x04g \x04eface it\n\
            10:03 \x04c * kim\x04g waves\n\
            10:04 \x049/-\x04g!\x049/-\x04g \x04ckim\x04c changed the topic of \x04c#ops\x04c to: it's on\n",
        ),
        (
            "irc.net.#ops.2021-01-05.weechatlog",
            "2021-01-05 10:02:00\t-->\tkim (k@h) has joined #ops\n\
            2021-01-05 10:02:00\t<@\x1b[32mkim\x1b[0m>\tface it\n\
            2021-01-05 10:03:00\t *\tkim waves\n\
            2021-01-05 10:04:00\t--\tkim has changed topic for #ops to \"it's on\"\n",
        ),
        (
            "znc/#ops/2021-01-05.log",
            "[10:02:00] *** Joins: kim (k@h)\n[10:02:00] <kim> face it\n\
            [10:03:00] * kim waves\n[10:04:00] *** kim changes topic to 'it's on'\n",
        ),
        (
            "lounge/#ops.log",
            "[2021-01-05T10:02:00.000Z] -kim- psst\n[2021-01-05T11:02:00+01:00] <@kim> face it\n\
            [2021-01-05T10:03:00.000Z] * @kim waves\n[2021-01-05T10:04:00.000Z] *** kim changed topic to 'it's on'\n",
        ),
        (
            "limnoria/#ops/#ops.log",
            "2021-01-05T10:02:00  *** kim <kim!k@h> has joined #ops\n\
            2021-01-05T10:02:00  <kim> face it\n2021-01-05T10:03:00  * kim waves\n\
            2021-01-05T10:04:00  *** kim changes topic to \"it's on\"\n",
        ),
        (
            "hexchat/#ops.log",
            "**** BEGIN LOGGING AT Thu Dec 31 10:00:00 2020\n\n\
            Jan 05 10:02:00 *\tkim (k@h) has joined\nJan 05 10:02:00 <kim>\tface it\n\
            Jan 05 10:03:00 *\tkim waves\nJan 05 10:04:00 *\tkim has changed the topic to: it's on\n",
        ),
    ];
    for (name, log) in logs {
        let history = import(&[(name, log)], &options()).unwrap();
        let story = [
            "ops kim: face it",
            "ops kim: *waves*",
            "ops kim sets the topic: it's on",
        ];
        assert_eq!(transcript(&history), story, "{name}");
        assert_eq!(
            events(&history)[0].ts.0 / 1_000_000,
            1_609_840_920,
            "{name}"
        );
        assert_eq!(
            history.skipped.counts,
            [(Skipped::Notices, 1)].into(),
            "{name}"
        );
    }
}

#[test]
fn a_translated_hexchat_brings_no_notice_as_somebodys_words() {
    let log = "**** BEGINNE LOGBUCH UM Mon Mar  1 10:00:00 2021\n\
        Mär 01 10:02:00 *\tkim heißt jetzt lee\nMär 01 10:03:00 <lee>\thallo\n";
    let history = import(&[("#ops.log", log)], &options()).unwrap();
    assert_eq!(transcript(&history), ["ops lee: hallo"]);
    assert_eq!(
        history.skipped.counts,
        [(Skipped::UnclearActions, 1)].into()
    );
}

#[test]
fn an_unknown_date_or_line_stops_nothing_and_is_named() {
    let log = "--- Day changed Tue Jan 05 2021\n10:00 <kim> one\n10:01 kim said two\n\
        --- Day changed soon\n10:00 <kim> three\n";
    let history = import(&[("#ops.log", log)], &options()).unwrap();
    assert_eq!(transcript(&history), ["ops kim: one"]);
    let lines = history.skipped.lines();
    assert!(lines[0].starts_with("messages without a date: 1") && lines[0].ends_with("line 5)"));
    assert!(lines[1].starts_with("lines in an unknown format: 1") && lines[1].ends_with("line 3)"));
}

#[test]
fn a_message_has_the_id_that_version_0_2_0_gave_it() {
    let history = import(&[("#ops.log", ONE_LINE)], &options()).unwrap();
    assert_eq!(first_id(&history), "kdimdc64ghf7.db1b0e5535ad32fdcd9a0060");
}

#[test]
fn a_character_that_is_invalid_in_the_encoding_is_reported() {
    let options = IrcOptions {
        encoding: encoding_rs::UTF_8,
        ..options()
    };
    let log = b"2021-01-05 10:00:00\tkim\tcaf\xe9\n";
    let history = import(&[("#ops.log", log)], &options).unwrap();
    assert_eq!(transcript(&history), ["ops kim: caf\u{fffd}"]);
    assert_eq!(history.skipped.counts[&Skipped::Characters], 1);
}
