//! Which shifts a person's calendar has.

use chat_protocol::Ts;
use chat_protocol::time::{DAY, HOUR};
use jiff::tz::TimeZone;

use super::small_team::SmallTeam;

#[derive(Clone, Debug, PartialEq)]
struct Event {
    id: String,
    start: String,
    end: String,
    title: String,
}

async fn change(team: &mut SmallTeam, action: &str, fields: &str) {
    let request =
        format!(r#"admin_change "confirm":true,"change":{{"action":"{action}",{fields}}}"#);
    let answer = team.ask("olga", &request).await;
    assert_eq!(answer["type"], "admin_report", "{answer}");
}

async fn events(team: &mut SmallTeam, who: &str) -> Vec<Event> {
    let answer = team.ask(who, "calendar").await;
    let ics = answer["ics"].as_str().unwrap_or_else(|| panic!("{answer}"));
    let events = ics.split("BEGIN:VEVENT").skip(1).map(|event| {
        let value = |name| {
            let found = event.lines().find_map(|line| line.strip_prefix(name));
            found.unwrap().to_owned()
        };
        Event {
            id: value("UID:"),
            start: value("DTSTART:"),
            end: value("DTEND:"),
            title: value("SUMMARY:"),
        }
    });
    events.collect()
}

fn typed(time: Ts) -> String {
    time.format(&TimeZone::UTC, "%Y-%m-%d %H:%M")
}

fn written(time: Ts) -> String {
    time.format(&TimeZone::UTC, "%Y%m%dT%H%M00Z")
}

/// Bob and cleo take weekly turns for `@ops`, from the returned time on.
async fn start(options: &str) -> (SmallTeam, Ts) {
    let mut team = SmallTeam::start().await;
    change(
        &mut team,
        "set_group",
        r#""name":"nights","members":["eve"]"#,
    )
    .await;
    let from = team.node.shared.now() + 3 * DAY;
    let rotation = format!(
        r#""name":"ops","people":["bob","cleo"],"zone":"UTC","from":"{}"{options}"#,
        typed(from)
    );
    change(&mut team, "rotate_group", &rotation).await;
    (team, from)
}

async fn cover(team: &mut SmallTeam, person: &str, from: Ts, until: Ts) {
    let [from, until] = [from, until].map(typed);
    let fields = format!(r#""name":"ops","person":"{person}","from":"{from}","until":"{until}""#);
    change(team, "cover", &fields).await;
}

#[tokio::test]
async fn a_cover_shortens_or_removes_an_event_and_leaves_the_others_as_they_are() {
    let (mut team, from) = start("").await;
    let mut expected = events(&mut team, "bob").await;
    assert_eq!(expected.len(), 26);
    assert_eq!(expected[0].start, written(from));

    cover(&mut team, "adam", from + 5 * DAY, from + 7 * DAY).await;
    cover(&mut team, "adam", from + 14 * DAY, from + 21 * DAY).await;
    expected[0].end = written(from + 5 * DAY);
    expected.remove(1);
    assert_eq!(events(&mut team, "bob").await, expected);
    let covers = events(&mut team, "adam").await;
    assert_eq!(
        Vec::from_iter(covers.iter().map(|event| &event.title)),
        ["On call for @ops (cover)"; 2]
    );
    team.stop().await;
}

#[tokio::test]
async fn outside_the_working_hours_the_other_group_has_the_events() {
    let (mut team, from) = start(r#","hours":"08:00-16:00","otherwise":"nights""#).await;
    let day = written(from + 2 * DAY)[..8].to_owned();
    for (who, start, end, title) in [
        ("bob", "T080000Z", "T160000Z", "On call for @ops"),
        (
            "eve",
            "T160000Z",
            "T080000Z",
            "On call for @ops via @nights",
        ),
    ] {
        let mut all = events(&mut team, who).await;
        all.retain(|event| event.start.starts_with(&day));
        let shown = all
            .iter()
            .map(|event| [&event.start[8..], &event.end[8..], &event.title]);
        assert_eq!(Vec::from_iter(shown), [[start, end, title]]);
    }
    team.stop().await;
}

#[tokio::test]
async fn a_calendar_has_all_rotations_in_the_order_of_time() {
    let (mut team, from) = start("").await;
    let other = format!(
        r#""name":"db","people":["bob","adam"],"zone":"UTC","from":"{}""#,
        typed(from + HOUR)
    );
    change(&mut team, "rotate_group", &other).await;
    let all = events(&mut team, "bob").await;
    assert_eq!(
        Vec::from_iter(all[..3].iter().map(|event| &event.title)),
        ["On call for @ops", "On call for @db", "On call for @ops"]
    );
    assert_eq!(events(&mut team, "eve").await, []);
    team.stop().await;
}

#[tokio::test]
async fn an_external_member_learns_neither_other_groups_nor_other_peoples_shifts() {
    let (mut team, _) = start(r#","hours":"08:00-16:00","otherwise":"nights""#).await;
    change(&mut team, "make_invite_only", r#""keep":[]"#).await;
    change(&mut team, "set_external", r#""user":"eve","add":["ops"]"#).await;
    let own = events(&mut team, "eve").await;
    assert_eq!(own[0].title, "On call for another group via @nights");
    let refused = team.ask("eve", r#"calendar "user":"bob""#).await;
    assert_eq!(refused["code"], "forbidden");
    team.stop().await;
}
