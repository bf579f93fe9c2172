//! Tells a client of each change of the node's fitness. The notice does not queue behind answers that wait for the disk.

use chat_protocol::ServerFrame;
use chat_protocol::health::Fitness;

use super::Connection;
use crate::session::Answer;
use crate::shared::Shared;

impl Connection {
    pub(super) fn untold_fitness(&self) -> Option<Fitness> {
        let told = self.session.told_fitness?;
        Some(self.shared.health.fitness()).filter(|now| *now != told)
    }

    pub(super) fn tell_fitness(&mut self) {
        if let Some(state) = self.untold_fitness() {
            self.session.told_fitness = Some(state);
            self.send_response(Answer::frame(ServerFrame::Fitness { state }));
        }
    }
}

pub(super) async fn changed(shared: &Shared, told: Option<Fitness>) {
    let mut fitness = shared.health.fitness.subscribe();
    // Boxed, because the future would enlarge the task of every idle connection.
    drop(Box::pin(fitness.wait_for(|now| Some(*now) != told)).await);
}
