//! The maintenance windows of apps. Those that have ended stay, because pages refer to them.

use std::collections::BTreeMap;

use chat_protocol::fact::Change;
use chat_protocol::fact::on_call::Pause;
use chat_protocol::{Ts, Uid};

use crate::accounts::facts::decide::Decisions;

#[derive(Debug, Default, PartialEq)]
pub(crate) struct Pauses(BTreeMap<Uid, AppPauses>);

#[derive(Debug, Default, PartialEq)]
struct AppPauses {
    by_creation: BTreeMap<Ts, Pause>,
    changed_at: Vec<Ts>,
}

impl Pauses {
    pub(in crate::accounts::facts) fn update(&mut self, app: &Uid, decisions: &Decisions) {
        let mut pauses = AppPauses::default();
        for decision in &decisions.additions {
            if let Change::AppPaused(pause) = decision.change() {
                pauses
                    .by_creation
                    .insert(pause.created, Pause::clone(pause));
                pauses.changed_at.push(decision.fact.ts);
            }
        }
        self.0.insert(app.clone(), pauses);
    }

    pub(crate) fn get(&self, app: &Uid, created: Ts) -> Option<&Pause> {
        self.0.get(app)?.by_creation.get(&created)
    }

    pub(crate) fn of_app(&self, app: &Uid) -> impl Iterator<Item = &Pause> + use<'_> {
        self.0
            .get(app)
            .into_iter()
            .flat_map(|pauses| pauses.by_creation.values())
    }

    pub(crate) fn changes_since(&self, app: &Uid, time: Ts) -> usize {
        let times = self
            .0
            .get(app)
            .into_iter()
            .flat_map(|pauses| &pauses.changed_at);
        times.filter(|at| **at > time).count()
    }

    /// Returns the running and the planned pauses of all apps.
    pub(crate) fn unfinished(&self, now: Ts) -> impl Iterator<Item = &Pause> {
        let all = self
            .0
            .values()
            .flat_map(|pauses| pauses.by_creation.values());
        all.filter(move |pause| now < pause.until)
    }
}
