//! The maintenance windows of apps. Those that have ended stay, because pages refer to them.

use std::collections::BTreeMap;

use chat_protocol::fact::Change;
use chat_protocol::fact::on_call::Pause;
use chat_protocol::{Ts, Uid};

use crate::accounts::facts::decide::Decisions;

/// Each app's pauses, by the times of their creation.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Pauses(BTreeMap<Uid, BTreeMap<Ts, Pause>>);

impl Pauses {
    pub(in crate::accounts::facts) fn update(&mut self, app: &Uid, decisions: &Decisions) {
        let mut pauses = BTreeMap::new();
        for decision in &decisions.additions {
            if let Change::AppPaused(pause) = decision.change() {
                pauses.insert(pause.created, Pause::clone(pause));
            }
        }
        self.0.insert(app.clone(), pauses);
    }

    pub(crate) fn get(&self, app: &Uid, created: Ts) -> Option<&Pause> {
        self.0.get(app)?.get(&created)
    }

    pub(crate) fn of_app(&self, app: &Uid) -> impl Iterator<Item = &Pause> + use<'_> {
        self.0.get(app).into_iter().flat_map(BTreeMap::values)
    }

    /// Returns the running and the planned pauses of all apps.
    pub(crate) fn unfinished(&self, now: Ts) -> impl Iterator<Item = &Pause> {
        let all = self.0.values().flat_map(BTreeMap::values);
        all.filter(move |pause| now < pause.until)
    }
}
