//! The bodies of monitors, with the fields that their senders write.

use chat_protocol::paging::report::ReportKind;

use super::*;
use crate::hooks::formats::monitors::Monitor;
use crate::hooks::mistakes::Mistake;

fn kuma_event(action: Value) -> Value {
    let payload = json!({"summary": "[Uptime Kuma Monitor 🔴 Down] [shop] timeout", "severity": "warning", "source": "shop.example"});
    json!({"payload": payload, "routing_key": "x", "event_action": action, "dedup_key": "Uptime Kuma/7"})
}

fn mistake(query: &str, headers: &[(&'static str, &str)], body: &Value) -> Option<Mistake> {
    let mut post = post(headers, &body.to_string()).unwrap();
    let paged = PagingOptions::of_query(Some(query)).unwrap();
    if let HookNotice::Alerts { report, .. } = &mut post.notice {
        paged.apply_to(report);
    }
    Mistake::of(&post, &paged)
}

#[test]
fn an_event_has_its_summary_details_and_links_but_not_its_keys() {
    let details =
        json!({"Event date": "2027.01.04", "Trigger description": "", "tags": [{"a": 1}]});
    let payload = json!({"summary": "Problem: *disk* full", "source": "db1 : 10.0.0.1", "severity": "error", "custom_details": details});
    let links = json!([{"href": "https://z.example/e?id=3", "text": "Event link"}, {"href": "{$ZABBIX.URL}/e"}]);
    let event = json!({"routing_key": "secret", "dedup_key": "secret", "event_action": "trigger", "payload": payload,
        "links": links, "client": "Zabbix", "client_url": "https://z.example"});
    let report = report_at("", &event);
    assert_eq!(report.kind, ReportKind::Event);
    assert_eq!(report.name, "Problem: *disk* full");
    assert_eq!(report.address, "https://z.example");
    let alert = &report.alerts[0];
    assert_eq!(
        json!(alert.labels),
        json!({"severity": "error", "source": "db1 : 10.0.0.1"})
    );
    assert_eq!(
        json!(alert.annotations),
        json!({"Event date": "2027.01.04", "tags": r#"[{"a":1}]"#})
    );
    assert_eq!(
        json!(alert.links),
        json!({"Event link": "https://z.example/e?id=3"})
    );
    assert!(!shown(event).contains("secret"));
}

#[test]
fn a_long_summary_is_shown_whole() {
    let summary = "disk ".repeat(200) + "end";
    let event = json!({"event_action": "trigger", "payload": {"summary": summary}});
    let report = report_at("", &event);
    assert_eq!(report.kind, ReportKind::KeylessEvent);
    assert_eq!(report.alerts[0].annotations["summary"], summary);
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
fn a_trigger_in_broken_json_pages_in_doubt_and_gets_a_note() {
    for (query, action, has_paged) in [
        ("urgent=oncall", "trigger", true),
        ("urgent=oncall&when=critical", "trigger", true),
        ("urgent=oncall", "resolve", false),
        ("urgent=oncall&when=always", "resolve", true),
    ] {
        let body =
            format!(r#"{{"event_action" : "{action}","payload":{{"summary":"no "trigger""}}}}"#);
        let post = post(&[], &body).unwrap();
        let paged = PagingOptions::of_query(Some(query)).unwrap();
        assert_eq!(
            Mistake::of(&post, &paged),
            Some(Mistake::BrokenJson { has_paged }),
            "{query} {action}"
        );
        assert!(post.dedup_key().is_some());
        assert!(!PagingOptions::default().pages_for_text(&post));
    }
}

#[test]
fn an_alert_pages_unless_its_severity_is_low_or_the_url_names_others() {
    let pages = |query: &str, body: Value| report_at(query, &body).alerts[0].pages;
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
