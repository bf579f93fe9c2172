//! Walks all forms of the administration, so that a new form has to behave like the others.

use chat_protocol::admin::{FieldKind, Form, FormField, FormValue, FormValues, RowDetails, Table};
use serde_json::{Value, json};

use super::small_team::SmallTeam;

const LISTS: [&str; 7] = [
    "people",
    "invitations",
    "rooms",
    "groups",
    "apps",
    "settings",
    "shifts",
];

/// Gives each setting a value that is not its default.
const SETUP: [&str; 12] = [
    r#""action":"make_invite_only""#,
    r#""action":"set_team_name","name":"Acme""#,
    r#""action":"set_team_rooms","rooms":["news","design"]"#,
    r#""action":"set_team_retention","days":"900""#,
    r#""action":"set_room_retention","room":"ops","days":"90""#,
    r#""action":"set_external","user":"eve","add":["ops"],"until":"2099-01-31""#,
    r#""action":"set_group","name":"leads","members":["cleo","adam","bob"]"#,
    r#""action":"set_group","name":"nights","members":["cleo"]"#,
    r#""action":"set_group","name":"spare","members":["adam"]"#,
    r#""action":"rotate_group","name":"days","people":["bob","adam"],"every":"2d","zone":"UTC","escalate":"5m","then":"leads","hours":"00:00-24:00","otherwise":"nights""#,
    r#""action":"create_app","name":"backup","rooms":["ops"],"kind":"webhook""#,
    r#""action":"expect_heartbeat","name":"backup","every":"25h","urgent":"leads""#,
];

/// No field takes this text.
const NONSENSE: &str = "?!\u{7}";

/// A form, and where the owner has found it.
#[derive(Clone)]
struct Opened {
    list: &'static str,
    /// `None` for a form of the list itself.
    row: Option<String>,
    form: Form,
}

#[tokio::test]
async fn a_form_that_was_opened_before_another_change_overwrites_nothing() {
    let mut team = start().await;
    let mut walked = 0;
    for (opened, field) in team.settings().await {
        let place = opened.place(&field);
        let [theirs, mine] = other_values(&opened, &field);
        let outdated = team.reopen(&opened).await;
        team.save(&outdated.with(&field, theirs)).await;
        let changed = team.reopen(&opened).await;
        assert_ne!(changed.value(&field), outdated.value(&field), "{place}");

        let mut without_field = outdated.form.change.clone();
        without_field.0.remove(&field.key);
        team.save(&without_field).await;
        team.save(&outdated.form.change).await;
        let error = team.error_of(&outdated.with(&field, mine)).await;
        assert!(error.starts_with(&field.label), "{place}: {error}");
        assert_eq!(team.reopen(&opened).await.form, changed.form, "{place}");

        team.save(&changed.with(&field, outdated.value(&field)))
            .await;
        walked += 1;
    }
    assert!(walked >= 15, "only {walked} fields");
    team.stop().await;
}

#[tokio::test]
async fn an_emptied_field_is_emptied_or_its_error_says_why_not() {
    let mut team = start().await;
    for (opened, field) in team.settings().await {
        let place = opened.place(&field);
        let before = team.reopen(&opened).await;
        let answer = team.submit(&before.with(&field, typed(&field, ""))).await;
        let after = team.reopen(&opened).await;
        if let Some(error) = answer["message"].as_str() {
            assert_names_field(error, &before, &field);
            continue;
        }
        let value = after.value(&field);
        let is_none = ["", "off", "never", "forever"].map(|none| typed(&field, none) == value);
        assert!(is_none.contains(&true), "{place}: {value:?}");
        let mut restored = after.form.change;
        for field in &before.form.fields {
            restored.0.insert(field.key.clone(), before.value(field));
        }
        team.save(&restored).await;
    }
    team.stop().await;
}

#[tokio::test]
async fn emptying_the_working_hours_or_all_fields_of_a_heartbeat_removes_them() {
    let mut team = start().await;
    for (opened, field) in team.settings().await {
        if field.key != "hours" && field.key != "urgent" {
            continue;
        }
        let mut emptied = opened.with(&field, typed(&field, ""));
        if field.key == "urgent" {
            assert_names_field(&team.error_of(&emptied).await, &opened, &field);
            emptied.0.insert("every".to_owned(), typed(&field, ""));
        }
        team.save(&emptied).await;
        let value = team.reopen(&opened).await.value(&field);
        let is_none = is_empty(&value) || value == typed(&field, "off");
        assert!(is_none, "{}: {value:?}", opened.place(&field));
    }
    team.stop().await;
}

#[tokio::test]
async fn an_error_in_a_form_names_the_field_and_no_command() {
    let mut team = start().await;
    for opened in team.forms().await {
        let mut valid = opened.clone();
        for field in &opened.form.fields {
            if let Some(text) = required_text(field).filter(|_| is_empty(&opened.value(field))) {
                valid.form.change = valid.with(field, typed(field, text));
            }
        }
        for field in &opened.form.fields {
            if field.kind == FieldKind::Flag {
                continue;
            }
            let nonsense = typed(field, &NONSENSE.repeat(100));
            let error = team.error_of(&valid.with(field, nonsense)).await;
            assert_names_field(&error, &opened, field);
        }
    }
    team.stop().await;
}

#[tokio::test]
async fn the_rules_between_the_fields_of_a_rotation_name_the_fields() {
    let mut team = start().await;
    for (group, key, text, other_field) in [
        ("leads", "hours", "08:00-16:00", "On call at other times"),
        ("leads", "otherwise", "nights", "Working hours"),
        ("days", "escalate", "off", "Escalate to"),
        ("leads", "then", "days", "Escalate to"),
    ] {
        let opened = team.open("groups", group, "Rotate").await;
        let error = team.error_of(&opened.with_text(key, text)).await;
        assert!(error.contains(other_field), "{error}");
        assert_names_no_command(&error);
    }
    team.stop().await;
}

#[tokio::test]
async fn a_button_that_is_rejected_names_no_command() {
    let mut team = start().await;
    for (list, row, label) in [
        ("groups", "leads", "Delete"),
        ("settings", "access", "Open to everybody"),
    ] {
        let opened = team.open(list, row, label).await;
        assert_names_no_command(&team.error_of(&opened.form.change).await);
    }
    team.stop().await;
}

#[tokio::test]
async fn a_change_between_the_question_and_its_confirmation_stays_and_is_asked_about() {
    let mut team = start().await;
    let opened = team.open("groups", "days", "Rotate").await;
    let mut asked = team
        .send(&json!(opened.with_text("escalate", "30 min")), false)
        .await;
    team.save(&opened.with_text("people", "bob adam cleo"))
        .await;
    let again = team.send(&asked["question"]["change"].take(), true).await;
    assert!(again["lines"].to_string().contains("cleo"), "{again}");
    team.send(&again["question"]["change"], true).await;

    let values = json!(team.reopen(&opened).await.form.change);
    assert_eq!(values["people"], json!(["bob", "adam", "cleo"]));
    assert_eq!(values["escalate"], "30 min");
    team.stop().await;
}

#[tokio::test]
async fn a_mistyped_room_for_new_members_is_not_created_without_a_question() {
    let mut team = start().await;
    let opened = team.open("settings", "rooms", "Change rooms").await;
    let typed = json!(opened.with_text("rooms", "news genral"));
    let asked = team.send(&typed, false).await;
    assert_eq!(asked["question"]["button"], "Create rooms", "{asked}");
    assert_eq!(team.reopen(&opened).await.form, opened.form);
    team.stop().await;
}

#[tokio::test]
async fn a_form_that_the_row_no_longer_has_is_rejected() {
    let mut team = start().await;
    let opened = team.open("people", "eve", "Change last day").await;
    let promotion = team.open("people", "eve", "Make full member").await;
    team.save(&promotion.form.change).await;
    let error = team.error_of(&opened.with_text("until", "30d")).await;
    assert!(error.contains("no longer applies"), "{error}");
    team.stop().await;
}

#[tokio::test]
async fn a_rotation_begins_with_the_order_in_which_the_group_was_typed() {
    let mut team = start().await;
    let opened = team.open("groups", "leads", "Rotate").await;
    let people = &json!(opened.form.change)["people"];
    assert_eq!(*people, json!(["cleo", "adam", "bob"]));
    team.stop().await;
}

async fn start() -> SmallTeam {
    let mut team = SmallTeam::start().await;
    for fields in SETUP {
        team.save(&serde_json::from_str(&format!("{{{fields}}}")).unwrap())
            .await;
    }
    team
}

/// Returns two valid values that the field does not have.
fn other_values(opened: &Opened, field: &FormField) -> [FormValue; 2] {
    let texts = match (opened.form.label.as_str(), field.key.as_str()) {
        (_, "name") => ["first", "second"],
        (_, "rooms") => ["news", "design"],
        (_, "days") => ["30", "60"],
        (_, "until") => ["2098-01-31", "2097-01-31"],
        (_, "people") => ["bob adam cleo", "adam"],
        ("Rotate", "every") => ["3 d", "4 d"],
        (_, "every" | "escalate") => ["20 min", "30 min"],
        (_, "zone") => ["Europe/Berlin", "Asia/Tokyo"],
        (_, "then" | "otherwise") => ["spare", "off"],
        (_, "hours") => ["mon-fri 08:00-16:00", "off"],
        (_, "urgent") => ["nights", "spare"],
        _ => panic!("add two values for {}", opened.place(field)),
    };
    texts.map(|text| typed(field, text))
}

/// Returns a valid text for a field that must not stay empty.
fn required_text(field: &FormField) -> Option<&'static str> {
    match (field.kind, field.key.as_str()) {
        (_, "name" | "room") => Some("fresh"),
        (FieldKind::Rooms, _) => Some("news"),
        (FieldKind::People | FieldKind::Person, "members" | "person") => Some("cleo"),
        (_, "every") => Some("5m"),
        (_, "urgent") => Some("leads"),
        _ => None,
    }
}

fn typed(field: &FormField, text: &str) -> FormValue {
    match field.kind {
        FieldKind::SomeOf | FieldKind::Rooms | FieldKind::People => {
            FormValue::Names(text.split_whitespace().map(str::to_owned).collect())
        }
        _ => FormValue::Text(text.to_owned()),
    }
}

fn is_empty(value: &FormValue) -> bool {
    match value {
        FormValue::Flag(on) => !on,
        FormValue::Text(text) => text.is_empty(),
        FormValue::Names(names) => names.is_empty(),
    }
}

/// An error need not name the only field of a form.
fn assert_names_field(error: &str, opened: &Opened, field: &FormField) {
    let is_clear = opened.form.fields.len() == 1 || error.contains(&field.label);
    assert!(is_clear, "{}: {error}", opened.place(field));
    assert_names_no_command(error);
}

fn assert_names_no_command(error: &str) {
    for sign in ["--", "`chat ", ": chat ", "field \""] {
        assert!(!error.contains(sign), "{error}");
    }
}

impl Opened {
    fn value(&self, field: &FormField) -> FormValue {
        self.form.change.0[&field.key].clone()
    }

    /// Returns what a client sends after the user has changed one field.
    fn with(&self, field: &FormField, value: FormValue) -> FormValues {
        let mut change = self.form.change.clone();
        change.0.insert(field.key.clone(), value);
        change
    }

    fn with_text(&self, key: &str, text: &str) -> FormValues {
        let field = self.form.fields.iter().find(|field| field.key == key);
        self.with(field.unwrap(), typed(field.unwrap(), text))
    }

    fn place(&self, field: &FormField) -> String {
        let row = self.row.as_deref().unwrap_or_default();
        format!("{} {row}, {}, {}", self.list, self.form.label, field.label)
    }
}

impl SmallTeam {
    /// Returns the forms of all lists and of all their rows.
    async fn forms(&mut self) -> Vec<Opened> {
        let mut all = Vec::new();
        for list in LISTS {
            let table = self
                .ask("olga", &format!(r#"admin_list "list":"{list}""#))
                .await;
            let table: Table = serde_json::from_value(table).unwrap();
            all.extend(table.actions.into_iter().map(|form| Opened {
                list,
                row: None,
                form,
            }));
            for row in table.rows.into_iter().filter_map(|row| row.id) {
                all.extend(self.forms_of(list, &row).await);
            }
        }
        all
    }

    /// Returns the fields that show a stored value, and not a proposal. Of people, rooms and groups, it takes the one row
    /// that has all settings.
    async fn settings(&mut self) -> Vec<(Opened, FormField)> {
        let mut all = Vec::new();
        for opened in self.forms().await {
            let is_walked = match (opened.list, opened.row.as_deref()) {
                ("people", Some(row)) => row == "=eveid" && opened.form.label != "Silence",
                ("rooms", Some(row)) => row == "ops",
                ("groups", Some(row)) => row == "days",
                ("shifts", _) | (_, None) => false,
                _ => true,
            };
            for field in opened.form.fields.iter().filter(|_| is_walked) {
                if !is_empty(&opened.value(field)) {
                    all.push((opened.clone(), field.clone()));
                }
            }
        }
        all
    }

    async fn forms_of(&mut self, list: &'static str, row: &str) -> Vec<Opened> {
        let request = format!(r#"admin_item "list":"{list}","id":"{row}""#);
        let details: RowDetails = serde_json::from_value(self.ask("olga", &request).await).unwrap();
        let opened = |form| Opened {
            list,
            row: Some(row.to_owned()),
            form,
        };
        details.actions.into_iter().map(opened).collect()
    }

    async fn open(&mut self, list: &'static str, row: &str, label: &str) -> Opened {
        let mut forms = self.forms_of(list, row).await.into_iter();
        forms.find(|opened| opened.form.label == label).unwrap()
    }

    async fn reopen(&mut self, opened: &Opened) -> Opened {
        let row = opened.row.as_ref().unwrap();
        self.open(opened.list, row, &opened.form.label).await
    }

    async fn send(&mut self, change: &Value, confirm: bool) -> Value {
        let request = format!(r#"admin_change "change":{change},"confirm":{confirm}"#);
        self.ask("olga", &request).await
    }

    /// Sends the change, and confirms its question.
    async fn submit(&mut self, change: &FormValues) -> Value {
        let answer = self.send(&json!(change), false).await;
        match answer.get("question") {
            Some(question) => self.send(&question["change"], true).await,
            None => answer,
        }
    }

    async fn save(&mut self, change: &FormValues) {
        let answer = self.submit(change).await;
        assert_eq!(answer["type"], "admin_report", "{change:?}: {answer}");
    }

    async fn error_of(&mut self, change: &FormValues) -> String {
        let answer = self.submit(change).await;
        assert_eq!(answer["type"], "error", "{change:?}: {answer}");
        answer["message"].as_str().unwrap().to_owned()
    }
}
