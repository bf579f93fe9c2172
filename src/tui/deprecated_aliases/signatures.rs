//! Former functions whose successors take or return something else, and fields that have moved into a part of their
//! struct.
#![allow(deprecated)]

use chat_protocol::server::Message;

use crate::dialogs::reaction_picker::{ReactionOption, ReactionPicker};
use crate::dialogs::search::Search;
use crate::dialogs::switcher::{Switcher, SwitcherEntry};
use crate::model::picker::Picker;
use crate::model::state::Me;
use crate::tty::terminal::Speaks;

chat_protocol::moved_fields! {
    ReactionPicker.list: Picker<ReactionOption>;
    Search.list: Picker<Message>;
    Switcher.list: Picker<SwitcherEntry>;
}

#[doc(hidden)]
impl Me {
    #[deprecated = "use `mentions_in`"]
    pub fn is_called(&self, word: &str) -> bool {
        let word = word.trim_end_matches('.');
        let is_whole = |word: &str| {
            !word.starts_with('@') && self.mentions_in(word).contains(&(0..word.len()))
        };
        is_whole(word) || is_whole(word.trim_matches('_'))
    }
}

#[doc(hidden)]
impl Speaks {
    #[deprecated = "use `copy_sequence`"]
    pub fn clipboard(self, text: &str) -> String {
        self.copy_sequence(text, false)
    }
}
