//! The target of a key that acts on whatever the screen shows, such as the page above the room.
//!
//! People need a moment to notice that the screen has changed. A press within that moment was meant for the previous
//! target: it is the second half of a double press, or somebody else was faster. The key ignores such a press.

use std::time::Duration;

use chat_protocol::Ts;

/// A key ignores a press if it had another target less than this time ago.
pub(crate) const SETTLE_TIME: Duration = Duration::from_secs(1);

#[derive(Clone, Debug)]
pub(crate) struct MovingTarget<T> {
    current: Option<T>,
    /// The targets that the key has lost recently, and when.
    previous: Vec<(T, Ts)>,
}

impl<T: PartialEq> MovingTarget<T> {
    /// Notes what the key would act on now.
    pub(crate) fn set(&mut self, target: Option<T>, now: Ts) {
        self.previous
            .retain(|(_, until)| until.is_within_last(SETTLE_TIME, now));
        if self.current != target {
            let lost = std::mem::replace(&mut self.current, target);
            self.previous.extend(lost.map(|lost| (lost, now)));
        }
    }

    /// Returns whether the target has just taken the place of another one.
    pub(crate) fn has_just_changed(&self, now: Ts) -> bool {
        self.current.as_ref().is_some_and(|current| {
            self.previous
                .iter()
                .any(|(target, until)| target != current && until.is_within_last(SETTLE_TIME, now))
        })
    }
}

impl<T> Default for MovingTarget<T> {
    fn default() -> Self {
        MovingTarget {
            current: None,
            previous: Vec::new(),
        }
    }
}
