//! Keeps notifications from waiting for the old time after the node's time was set back.

use chat_protocol::Ts;

use super::Schedule;

impl Schedule {
    /// Lets all waits begin anew. The registers still say what was sent, and which pauses the services have asked for.
    pub fn set_back(&mut self, now: Ts) {
        let limit = |time: &mut Ts| *time = now.min(*time);
        let wakeups = std::mem::take(&mut self.wakeups).into_iter();
        self.wakeups = wakeups.map(|(_, key)| (now, key)).collect();
        for queue in self.queues.values_mut() {
            let times = [
                &mut queue.present_at,
                &mut queue.not_before,
                &mut queue.missed_before,
            ];
            let noted = queue.entries.iter_mut().map(|entry| &mut entry.noted);
            times
                .into_iter()
                .chain(&mut queue.ready)
                .chain(noted)
                .for_each(limit);
        }
    }
}
