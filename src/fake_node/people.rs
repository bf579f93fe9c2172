//! The people whom the fake node knows, and alice's account.

use serde_json::{Value, json};

use super::{FakeNode, field, named, uid, with};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Person {
    Guest,
    Member,
    OfflineMember,
}

impl FakeNode {
    pub(super) fn sign_in(&mut self, _: &Value) -> Value {
        self.people.insert("alice".to_owned(), Person::Guest);
        self.session()
    }

    pub(super) fn set_password(&mut self, _: &Value) -> Value {
        self.people.insert("alice".to_owned(), Person::Member);
        self.session()
    }

    /// Returns alice's `session` frame.
    pub fn session(&self) -> Value {
        let mut session = session("alice", "n1");
        if self.has_password() {
            session["guest"] = json!(false);
            session["rank"] = json!("member");
        }
        session
    }

    pub(super) fn has_password(&self) -> bool {
        self.people.get("alice") == Some(&Person::Member)
    }

    pub(super) fn directory(&self) -> Value {
        let people = Value::from_iter(self.people.iter().map(directory_entry));
        json!({"type": "directory", "people": people, "apps": []})
    }

    pub(super) fn find_users(&mut self, request: &Value) -> Value {
        let users: Vec<String> = field(request, "users");
        let people = Value::from_iter(self.find_people(&users).map(directory_entry));
        json!({"type": "users", "people": people, "apps": []})
    }

    /// Each of `users` is a name, or an id after `=`.
    pub(super) fn find_people(&self, users: &[String]) -> impl Iterator<Item = (&String, &Person)> {
        self.people
            .iter()
            .filter(|(name, _)| users.contains(name) || users.contains(&format!("={}", uid(name))))
    }
}

/// Returns the answer to a guest's `user_join`.
pub fn session(name: &str, node: &str) -> Value {
    json!({"type": "session", "user": name, "uid": uid(name), "guest": true, "role": "user", "token": "token", "node": node})
}

fn directory_entry((name, person): (&String, &Person)) -> Value {
    let presence = match person {
        Person::Guest | Person::Member => "online",
        Person::OfflineMember => "offline",
    };
    let entry = with(named(name), "presence", json!(presence));
    with(entry, "guest", json!(*person == Person::Guest))
}
