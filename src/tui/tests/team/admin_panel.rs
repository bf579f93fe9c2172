//! Tests that `/admin` and `/oncall` stay current while they are open.

use super::*;

fn table(rows: &[(&str, &str)]) -> Value {
    let rows = rows
        .iter()
        .map(|(id, person)| json!({"id": id, "cells": [format!("{id} {person}")]}));
    json!({"type": "admin_table", "columns": [{"key": "shift", "title": "Shift"}], "rows": Value::from_iter(rows),
        "filters": [], "actions": [], "notes": []})
}

/// Returns a row with a form, whose fields have these values, and with an action that is sent at once.
fn row(people: &str, wait: &str) -> Value {
    let field = |key| json!({"key": key, "label": key, "kind": "text", "hint": "", "choices": []});
    let change = json!({"action": "rotate_group", "people": people, "wait": wait, "form": format!("{people} {wait}")});
    let rotate =
        json!({"label": "Rotate", "change": change, "fields": [field("people"), field("wait")]});
    let stop = json!({"label": "Stop", "change": {"action": "stop"}, "fields": []});
    json!({"type": "admin_details", "title": format!("with {people}"), "details": [], "actions": [rotate, stop]})
}

fn with_shifts() -> TestClient {
    let mut alice = in_lobby(Vec::new()).holding(&["admin_list", "admin_item", "admin_change"]);
    alice.submit("/oncall");
    alice.answer("admin_list", table(&[("monday", "alice")]));
    alice
}

fn with_details() -> TestClient {
    let mut alice = with_shifts();
    alice.press(KeyCode::Enter);
    alice.answer("admin_item", row("ann", "5m"));
    alice
}

#[test]
fn an_open_list_follows_the_groups_the_time_and_a_new_connection() {
    let causes: [fn(&mut TestClient); 3] = [
        |alice| alice.hear(json!({"type": "groups", "groups": []})),
        |alice| alice.wait(11),
        |alice| {
            alice.offline();
            alice.online("n1");
        },
    ];
    for cause in causes {
        let mut alice = with_shifts();
        cause(&mut alice);
        alice.sees("monday alice");
        alice.answer("admin_list", table(&[("sunday", "ivo"), ("monday", "bob")]));
        alice.sees("› monday bob");
    }
}

#[test]
fn after_a_demotion_the_refusal_replaces_the_list_and_its_details() {
    for (mut alice, kind) in [
        (with_shifts(), "admin_list"),
        (with_details(), "admin_item"),
    ] {
        alice.hear(json!({"type": "rank", "rank": chat_protocol::fact::Rank::default()}));
        alice.refuse(kind, "forbidden", "only administrators see this");
        alice.sees("only administrators see this");
        alice.does_not_see("monday");
        alice.does_not_see("with ann");
    }
}

#[test]
fn open_details_are_loaded_again_but_a_form_is_not() {
    let mut alice = with_details();
    alice.wait(11);
    alice.answer("admin_item", row("bob", "5m"));
    alice.sees("with bob");
    alice.press(KeyCode::Down);
    alice.press(KeyCode::Enter);
    alice.wait(60);
    assert_eq!(alice.request("admin_item"), None);
}

#[test]
fn a_rejected_form_gets_the_present_values_and_keeps_the_typed_ones() {
    let mut alice = with_details();
    alice.press(KeyCode::Down);
    alice.press(KeyCode::Enter);
    alice.submit(" ivo");
    alice.press(KeyCode::Enter);
    alice.press(KeyCode::Enter);
    alice.refuse("admin_change", "bad_frame", "somebody has changed this");
    alice.answer("admin_item", row("bob", "9m"));
    alice.sees("somebody has changed this");
    alice.press(KeyCode::Enter);
    let sent =
        json!({"action": "rotate_group", "people": "ann ivo", "wait": "9m", "form": "bob 9m"});
    assert_eq!(alice.request("admin_change").unwrap()["change"], sent);
}

#[test]
fn the_second_half_of_a_double_click_does_not_press_the_button_that_has_appeared() {
    let (column, row_of_stop) = with_details().cell_of("Stop");
    let mut alice = with_shifts();
    alice.click(column, row_of_stop);
    alice.press(KeyCode::Enter);
    alice.answer("admin_item", row("ann", "5m"));
    alice.click(column, row_of_stop);
    assert_eq!(alice.request("admin_change"), None);
    alice.wait(1);
    alice.click(column, row_of_stop);
    assert!(alice.request("admin_change").is_some());
}
