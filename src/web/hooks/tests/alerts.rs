//! The reports that the bodies of Alertmanager and Grafana become.

use chat_protocol::Ts;
use chat_protocol::paging::report::{LeftOutState, ReportKind};

use super::*;

fn alert(host: &str) -> Value {
    json!({
        "status": "firing",
        "labels": {"alertname": "DiskFull", "host": host, "severity": "critical"},
        "annotations": {"summary": "*nearly* full", "runbook_url": "https://wiki.example"},
        "startsAt": "2026-12-24T10:00:00Z",
        "endsAt": "2026-12-24T11:00:00Z",
    })
}

#[test]
fn an_alert_has_its_labels_texts_links_and_values() {
    let mut alert = alert("db1");
    alert["values"] = json!({"A": 97});
    alert["generatorURL"] = json!("https://p.example");
    let body = json!({"externalURL": "https://am.example", "groupLabels": {"job": "disks"},
        "title": "[FIRING:1]", "message": "Call storage", "alerts": [alert]});
    let report = report_at("urgent=ann", &body);
    assert_eq!(report.name, "DiskFull");
    assert_eq!(
        report.address,
        "https://am.example/#/alerts?filter=%7Bjob%3D%22disks%22%7D"
    );
    assert_eq!(report.notes, ["Call storage"]);
    assert_eq!(report.urgent, ["ann"]);
    assert_eq!(report.kind, ReportKind::Loose);
    let alert = &report.alerts[0];
    assert_eq!(
        (alert.start, alert.end),
        (Some(Ts(1_798_106_400_000_000)), None)
    );
    assert_eq!(alert.labels["host"], "db1");
    assert_eq!(
        json!(alert.annotations),
        json!({"summary": "*nearly* full"})
    );
    assert_eq!(
        json!(alert.links),
        json!({"graph": "https://p.example", "runbook": "https://wiki.example"})
    );
    assert_eq!(json!(alert.values), json!({"A": "97"}));
}

#[test]
fn the_hashes_are_those_that_nodes_have_stored() {
    let body =
        json!({"groupKey": "{}:{}", "externalURL": "https://am.example", "alerts": [alert("db1")]});
    let report = report_at("urgent=ann&when=critical", &body);
    let hash = |text: &str| blake3::hash(text.as_bytes());
    let key = |text: &str| hash(text).to_hex()[..10].to_owned();
    assert_eq!(report.kind, ReportKind::Group);
    assert_eq!(report.group.as_str(), key("{}:{}"));
    assert_eq!(report.url.as_str(), key(r#"[["ann"],["critical"]]"#));
    assert_eq!(
        report.sender.to_le_bytes(),
        hash("https://am.example").as_bytes()[..2]
    );
    let labels = r#"{"alertname":"DiskFull","host":"db1","severity":"critical"}"#;
    assert_eq!(report.alerts[0].key.as_str(), key(labels));
    let event = report_at("", &json!({"event_action": "resolve", "dedup_key": "shop"}));
    assert_eq!(event.group.as_str(), key("pagerduty shop"));
    assert_eq!((&event.alerts[0].key, event.sender), (&event.group, 0));
}

#[test]
fn a_url_is_the_same_whatever_the_order_and_spelling_of_its_options() {
    let url = |query: &str| report_at(query, &json!({"alerts": [alert("db1")]})).url;
    let one = url("urgent=ann,bob&when=critical,page");
    assert_eq!(
        one,
        url("when=Page&urgent=@Bob,ann,ANN&wait=true&when=critical")
    );
    assert_ne!(one, url("urgent=ann&when=critical,page"));
    assert_ne!(one, url("urgent=ann,bob"));
}

#[test]
fn alerts_that_the_sender_or_the_parser_leaves_out_are_counted() {
    for (count, truncated, status, state) in [
        (2, 28, "firing", LeftOutState::Firing),
        (2, 28, "resolved", LeftOutState::Unknown),
        (5_000, 0, "firing", LeftOutState::Firing),
        (5_000, 0, "resolved", LeftOutState::Resolved),
    ] {
        let alerts: Vec<Value> = (0..count).map(|n| alert(&format!("db{n}"))).collect();
        let body = json!({"status": status, "alerts": alerts, "truncatedAlerts": truncated});
        let report = report_at("", &body);
        assert!(report.left_out > 0);
        assert_eq!(report.alerts.len() + report.left_out, count + truncated);
        assert_eq!(report.left_out_state, state);
    }
}
