//! Tells the sessions that have asked how fit the bridge's node is.

use chat_protocol::health::Fitness;
use chat_protocol::{Re, ServerFrame};

use super::core::Core;
use super::outbox::{Frame, encode_response};

impl Core {
    pub fn fitness(&self) -> Fitness {
        self.fitness
    }

    pub fn set_fitness(&mut self, fitness: Fitness) {
        if std::mem::replace(&mut self.fitness, fitness) != fitness {
            let notice = fitness_frame(None, fitness);
            for session in self
                .sessions
                .values()
                .filter(|session| session.wants_fitness)
            {
                self.counts.frames += 1;
                session.outbox.push_required(notice.clone());
            }
        }
    }
}

pub(super) fn fitness_frame(re: Option<Re>, state: Fitness) -> Frame {
    encode_response(re, ServerFrame::Fitness { state })
}
