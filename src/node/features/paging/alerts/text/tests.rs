use chat_markup::Mentions;

use super::*;
use crate::features::paging::alerts::samples::{firing, pairs, report, resolved};

fn shown(alerts: &[Alert]) -> String {
    whole_report(&report(alerts), None, "")
}

#[test]
fn an_alert_has_its_severity_its_description_and_its_runbook() {
    let report = Report {
        address: "https://am.example/#/alerts".to_owned(),
        ..report(&[firing("db1")])
    };
    let expected = "🔥 firing: **[DiskFull](https://am.example/#/alerts)** (critical)\n\
                    \\*nearly\\* full\ndb1 is at 95 %\nhost=db1, job=disks\n\
                    since 2026-12-24 10:00 UTC · [runbook](https://wiki.example)";
    assert_eq!(whole_report(&report, None, ""), expected);
}

#[test]
fn each_line_of_a_group_has_what_tells_its_alert_apart() {
    let first = Alert {
        values: pairs(&[("A", "97")]),
        ..firing("db1")
    };
    let report = Report {
        notes: vec!["Call storage".to_owned()],
        ..report(&[resolved("db2"), first])
    };
    let text = whole_report(&report, None, "");
    let expected = "(critical)\nCall storage\n\\*nearly\\* full\njob=disks\n\
                    - host=db1 · db1 is at 95 % · values: A=97\n\
                    - ~~host=db2 · db2 is at 95 %~~ ended 2026-12-24 11:02 UTC, after 1 h 2 min\n";
    assert!(text.contains(expected), "{text}");
}

#[test]
fn a_large_group_has_whole_lines_and_counts_the_rest() {
    let with_graph = |n: usize| Alert {
        links: pairs(&[(
            "graph",
            &format!("https://p.example/{n}/{}", "x".repeat(300)),
        )]),
        ..firing(&format!("db{n}"))
    };
    for (count, left_out) in [(30, 0), (2, 28), (2_000, 0)] {
        let report = Report {
            left_out,
            ..report(&Vec::from_iter((0..count).map(with_graph)))
        };
        let text = whole_report(&report, None, "");
        let total = count + left_out;
        let listed = text.matches("x)\n").count();
        assert!(text.starts_with(&format!("🔥 firing ({total})")), "{text}");
        assert!(
            text.contains(&format!("- … and {} more\n", total - listed)),
            "{text}"
        );
        assert!(listed >= 2 && text.chars().count() <= TEXT_CHARS_MAX);
    }
}

#[test]
fn an_alert_with_huge_texts_keeps_its_runbook() {
    let mut alert = firing("db1");
    for name in ["summary", "description", "message", "impact"] {
        alert
            .annotations
            .insert(name.to_owned(), name.repeat(2_000));
    }
    let text = shown(&[alert]);
    assert!(
        text.ends_with("[runbook](https://wiki.example)") && text.chars().count() <= TEXT_CHARS_MAX
    );
}

#[test]
fn a_summary_can_mention_people_but_begins_no_quote() {
    let with_summary = |summary| {
        shown(&[Alert {
            annotations: pairs(&[("summary", summary)]),
            ..firing("db1")
        }])
    };
    assert!(Mentions::of(&with_summary("@cy is on call"), &["cy".to_owned()], &[]).signed_name);
    assert!(with_summary("> 90 % of requests fail").contains("\n\\> 90 % of requests fail\n"));
}

#[test]
fn an_edit_keeps_the_names_of_the_alerts_that_have_left_until_they_return() {
    let mut text = shown(&[resolved("db1"), firing("db_2"), firing("db10")]);
    for _ in 0..2 {
        text = whole_report(&report(&[firing("db10")]), None, &text);
        assert!(
            plain_text(&text).contains("earlier also: host=db_2; host=db1\n"),
            "{text}"
        );
    }
    let text = whole_report(
        &report(&[firing("db1"), firing("db_2"), firing("db10")]),
        None,
        &text,
    );
    assert!(!text.contains(EARLIER), "{text}");
}
