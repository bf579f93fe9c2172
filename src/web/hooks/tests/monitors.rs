//! The bodies of monitors, with the fields that their senders write.

use super::*;
use crate::hooks::formats::monitors::Monitor;
use crate::hooks::mistakes::Mistake;
use crate::hooks::urgency::Paged;

fn kuma_event(action: Value) -> Value {
    let payload = json!({"summary": "[Uptime Kuma Monitor 🔴 Down] [shop] timeout", "severity": "warning", "source": "shop.example"});
    json!({"payload": payload, "routing_key": "x", "event_action": action, "dedup_key": "Uptime Kuma/7"})
}

fn mistake(query: &str, headers: &[(&'static str, &str)], body: &Value) -> Option<Mistake> {
    let post = post(headers, &body.to_string()).unwrap();
    Mistake::of(&post, &Paged::of_query(Some(query)).unwrap())
}

#[test]
fn an_event_shows_its_summary_details_and_links_but_not_its_keys() {
    let details =
        json!({"Event date": "2027.01.04", "Trigger description": "", "tags": [{"a": 1}]});
    let payload = json!({"summary": "Problem: *disk* full", "source": "db1 : 10.0.0.1", "severity": "error", "custom_details": details});
    let links = json!([{"href": "https://z.example/e?id=3", "text": "Event link"}, {"href": "{$ZABBIX.URL}/e"}]);
    let event = json!({"routing_key": "secret", "dedup_key": "secret", "event_action": "trigger", "payload": payload,
        "links": links, "client": "Zabbix", "client_url": "https://z.example"});
    assert_eq!(
        Vec::from_iter(shown(event).lines()),
        [
            r"🔥 firing: **[Problem: \*disk\* full](https://z.example)** (error)",
            "Event date: 2027.01.04",
            r#"tags: [{"a":1}]"#,
            "source=db1 : 10.0.0.1",
            "[Event link](https://z.example/e?id=3)",
        ]
    );
}

#[test]
fn a_long_summary_is_shown_whole() {
    let summary = "disk ".repeat(200) + "end";
    let event = json!({"event_action": "trigger", "payload": {"summary": summary}});
    assert!(shown(event).contains(&summary));
}

#[test]
fn a_resolve_needs_a_key_and_a_message_with_an_action_stays_a_message() {
    assert_eq!(
        parts(&[], r#"{"event_action":"resolve","routing_key":"x"}"#),
        None
    );
    assert_eq!(
        shown(json!({"event_action": "trigger", "text": "deploy"})),
        "deploy"
    );
}

#[test]
fn a_monitor_that_posts_in_a_chats_format_is_pointed_to_its_recipe() {
    let kuma = json!({"heartbeat": {"monitorID": 7, "status": 0}, "monitor": {"id": 7}, "msg": "[shop] [🔴 Down] timeout"});
    let gatus = json!({"text": "", "attachments": [{"title": ":helmet_with_white_cross: Gatus", "text": "An alert for *shop*"}]});
    let netdata = json!({"username": "netdata on db1", "text": "db1 is critical"});
    let plain = json!({"text": "the shop is down"});
    for (agent, body, monitor) in [
        ("axios/1.7", &kuma, Some(Monitor::UptimeKuma)),
        ("Uptime-Kuma/2.1.0", &plain, Some(Monitor::UptimeKuma)),
        ("Go-http-client/1.1", &gatus, Some(Monitor::Gatus)),
        ("healthchecks.io", &plain, Some(Monitor::Healthchecks)),
        ("curl/7.88.1", &netdata, Some(Monitor::Netdata)),
        ("curl/7.88.1", &plain, None),
    ] {
        let headers = [("user-agent", agent)];
        for (query, has_paged) in [
            ("urgent=oncall", false),
            ("urgent=oncall&when=always", true),
        ] {
            let expected = Mistake::PlainText { has_paged, monitor };
            assert_eq!(mistake(query, &headers, body), Some(expected), "{agent}");
        }
        assert_eq!(mistake("", &headers, body), None);
        let heading = monitor.map_or(String::new(), |monitor| format!("### {}\n", monitor.name()));
        assert!(include_str!("../../../../docs/WEBHOOKS.md").contains(&heading));
    }
}

#[test]
fn a_recovery_that_is_no_resolve_gets_a_note() {
    for (action, expected) in [
        (json!("trigger"), None),
        (json!("resolve"), None),
        (json!("acknowledge"), Some(Mistake::AcknowledgeEvent)),
        (json!("0"), Some(Mistake::EventWithoutAction)),
        (Value::Null, Some(Mistake::EventWithoutAction)),
    ] {
        assert_eq!(mistake("urgent=oncall", &[], &kuma_event(action)), expected);
    }
}

#[test]
fn a_template_that_writes_broken_json_gets_a_note_about_that() {
    let post = post(
        &[],
        r#"{"event_action":"trigger","payload":{"summary":"say "hi""}}"#,
    )
    .unwrap();
    let paged = Paged::of_query(Some("urgent=oncall")).unwrap();
    assert_eq!(Mistake::of(&post, &paged), Some(Mistake::BrokenJson));
}

#[test]
fn an_alert_pages_unless_its_severity_is_low_or_the_url_names_others() {
    let pages = |query: &str, body: Value| {
        let HookNotice::Alerts(report) = post(&[], &body.to_string()).unwrap().notice else {
            panic!("no report");
        };
        let paged = Paged::of_query(Some(query)).unwrap();
        report.newest_first().any(|alert| paged.pages_for(alert))
    };
    for (severity, by_default) in [
        (json!("emergency"), true),
        (json!("P1"), true),
        (Value::Null, true),
        (json!("Warning"), false),
        (json!("info"), false),
        (json!("none"), false),
    ] {
        let report = json!({"alerts": [{"labels": {"alertname": "Shop", "severity": severity}}]});
        assert_eq!(
            pages("urgent=ann", report.clone()),
            by_default,
            "{severity}"
        );
        assert_eq!(mistake("urgent=ann", &[], &report), None);
        assert!(!pages("urgent=ann&when=critical", report));
    }
    assert!(pages("urgent=ann", kuma_event(json!("trigger"))));
}
