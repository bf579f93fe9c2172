//! Former names in `tui`, except for those in `tui::monitor`.

pub mod root {
    /// The former name of the module `runtime`.
    pub mod edge {
        pub use crate::runtime::{Config, KeptFiles, run};
    }

    /// The former place of the module `nearest_word`.
    pub mod near {
        pub use chat_common::nearest_word::nearest;
    }

    /// The former name of the module `reaction_picker`.
    pub mod reacting {
        use crate::dialogs::reaction_picker::{self, ReactionOption, ReactionPicker};
        pub use crate::dialogs::reaction_picker::{click, open, parts, press};
        use crate::model::state::State;

        chat_protocol::renamed_types! {
            Offer = ReactionOption;
            Reactions = ReactionPicker;
        }

        #[deprecated = "use `reaction_picker::paste`"]
        pub fn paste(state: &mut State, text: &str) {
            reaction_picker::paste(state, text);
        }

        impl ReactionPicker {
            #[deprecated = "use `list.move_by`"]
            pub fn go(&mut self, by: isize) {
                self.list.move_by(by, usize::MAX);
            }

            #[deprecated = "use `list.visible_start`"]
            pub fn first_in_sight(&self, rows: usize) -> usize {
                self.list.visible_start(rows)
            }
        }
    }

    /// The former name of the module `sanitize`.
    pub mod shown {
        pub use crate::text::sanitize::{
            Emoji, TAB, grapheme_width, pad, sanitize_text as safe, set_emoji_mode as show_emoji,
            terminal_cells as pieces, truncate as fit, width,
        };
    }
}

pub mod composer {
    use crate::input::composer::{Composer, ComposerSnapshot};
    use crate::input::keys::Action;

    chat_protocol::renamed_types! { Written = ComposerSnapshot; }

    impl Composer {
        chat_protocol::renamed_functions! {
            apply_to_line(self: &mut Self, action: Action) = Self::apply_single_line;
            call_back(self: &mut Self, line: &str) = Self::recall;
            is_called_back(self: &Self) -> bool = Self::is_recalled;
            rows(self: &Self, cells_max: usize) -> usize = Self::row_count;
            shows_nothing_own(self: &Self) -> bool = Self::has_only_stashed_text;
            written(self: &Self) -> Option<ComposerSnapshot> = Self::snapshot;
        }
    }
}

pub mod event {
    use crate::model::event::{OutboxContent, OutboxEntry};

    chat_protocol::renamed_types! {
        Unsent = OutboxEntry;
        What = OutboxContent;
    }
}

pub mod keys {
    use crate::input::keys::*;

    chat_protocol::renamed_types! {
        Choice = ListAction;
        Deed = MessageAction;
        Edit = TextEdit;
        Pane = MonitorAction;
        Topic = HelpSection;
    }

    impl MessageAction {
        chat_protocol::renamed_constants! { Answered: Self = Self::RepliedTo; }
    }
}

pub mod layout {
    // A forwarding function would have to name a type of the drawing library, which only `tui` may do.
    pub use crate::layout::reaction_picker as picker;
    use crate::layout::{PickerParts, result_rows, visible_results};

    chat_protocol::renamed_types! { Picker = PickerParts; }
    chat_protocol::renamed_functions! {
        found_in_sight(size: (u16, u16)) -> usize = visible_results;
        found_rows(size: (u16, u16)) -> usize = result_rows;
    }
}

pub mod room {
    use chat_protocol::{Origin, RoomRef, Seq, Ts};

    use crate::model::room::*;
    use crate::model::timeline::ItemPosition;

    chat_protocol::renamed_types! {
        Again = Refresh;
        Position = ScrollPosition;
    }
    chat_protocol::renamed_functions! { calling_in(rooms: &[TuiRoom]) -> (u32, u32) = total_attention; }

    impl Membership {
        chat_protocol::renamed_constants! {
            Coming: Self = Self::Joining;
            In: Self = Self::Joined;
        }
    }

    impl Refresh {
        chat_protocol::renamed_constants! { No: Self = Self::NotNeeded; }
    }

    impl TuiRoom {
        chat_protocol::renamed_functions! {
            calling(self: &Self) -> u32 = Self::attention_count;
            hold(self: &mut Self, origin: &Origin, seq: Seq) = Self::mark_received;
            reader(self: &Self) -> Option<&ItemPosition> = Self::top_item;
            reference(self: &Self) -> Option<RoomRef> = Self::to_room_ref;
            urgent(self: &Self) -> u32 = Self::personal_unread;
            writers(self: &Self, now: Ts) -> Vec<&str> = Self::typing_names;
        }
    }
}

pub mod search {
    use chat_protocol::server::Results;

    use crate::dialogs::search::{Search, apply_results};
    use crate::layout::visible_results;
    use crate::model::state::State;

    chat_protocol::renamed_functions! { take(state: &mut State, serial: u32, results: Results) = apply_results; }

    #[deprecated = "use `state.search.list.insert`"]
    pub fn paste(state: &mut State, text: &str) {
        state.search.list.insert(text);
    }

    impl Search {
        #[deprecated = "use `list.move_by`"]
        pub fn go(&mut self, by: isize, size: (u16, u16)) {
            self.list.move_by(by, visible_results(size));
        }

        #[deprecated = "use `list.visible_start`"]
        pub fn first_in_sight(&self, count: usize) -> usize {
            self.list.visible_start(count)
        }
    }
}

pub mod selection {
    use crate::controls::selection::{MessageTarget, SelectedMessage, keep_visible};
    use crate::model::state::State;

    chat_protocol::renamed_types! {
        Chosen<'a> = SelectedMessage<'a>;
        Target = MessageTarget;
    }
    chat_protocol::renamed_functions! { hold(state: &mut State, frequent: bool) = keep_visible; }
}

pub mod state {
    use chat_protocol::server::Message;
    use chat_protocol::{ClientFrame, Re, Ts};

    use crate::model::event::Effect;
    use crate::model::state::*;

    chat_protocol::renamed_types! {
        About = RoomRequest;
        Asked = PendingRequest;
        Link = ConnectionState;
    }

    impl ConnectionState {
        chat_protocol::renamed_constants! { Waiting: Self = Self::NeedsName; }
    }

    impl Me {
        chat_protocol::renamed_functions! {
            is_named_in(self: &Self, message: &Message) -> bool = Self::is_mentioned_in;
            wrote(self: &Self, message: &Message) -> bool = Self::is_author_of;
        }
    }

    impl RoomRequest {
        chat_protocol::renamed_constants! { Again: Self = Self::Refresh; }
        chat_protocol::renamed_functions! { of(self: Self, room: impl Into<String>) -> PendingRequest = Self::in_room; }
    }

    impl State {
        chat_protocol::renamed_functions! {
            answer_in(self: &mut Self, room: &str, text: impl Into<String>) = Self::add_note;
            answered(self: &mut Self, re: Option<&Re>) -> Option<PendingRequest> = Self::take_request;
            ask(self: &mut Self, about: PendingRequest, frame: ClientFrame) -> Effect = Self::send_request;
            clock(self: &Self, ts: Ts, form: &str) -> String = Self::format_time;
            forget_pages(self: &mut Self, of: &str) = Self::drop_page_requests;
            keep(self: &Self) -> Effect = Self::save_outbox;
            keep_rooms(self: &Self) -> Effect = Self::save_rooms;
            refuse(self: &mut Self, why: impl Into<String>) = Self::flash_error;
            say(self: &mut Self, word: impl Into<String>) = Self::show_flash;
            say_for(self: &mut Self, us: i64, word: impl Into<String>) = Self::show_flash_for;
            tell(self: &mut Self, frame: ClientFrame) -> Effect = Self::send_frame;
            tell_news(self: &mut Self, word: impl Into<String>) = Self::flash_news;
        }
    }
}

pub mod switcher {
    use chat_protocol::server::RoomInfo;

    use crate::controls::switcher::{EntryTarget, Switcher, apply_rooms, in_sight};
    use crate::model::state::State;

    chat_protocol::renamed_types! { Target = EntryTarget; }
    chat_protocol::renamed_functions! { take(state: &mut State, rooms: &[RoomInfo]) = apply_rooms; }

    #[deprecated = "use `insert_text`"]
    pub fn paste(state: &mut State, text: &str) {
        crate::controls::switcher::insert_text(state, text);
    }

    impl Switcher {
        #[deprecated = "use `list.move_by`"]
        pub fn go(&mut self, by: isize, size: (u16, u16)) {
            self.list.move_by(by, in_sight(size));
        }

        #[deprecated = "use `list.visible_start`"]
        pub fn first_in_sight(&self, rows: usize) -> usize {
            self.list.visible_start(rows)
        }
    }
}

mod terminal {
    impl crate::tty::terminal::Speaks {
        chat_protocol::renamed_functions! {
            emoji_are_whole() -> bool = Self::supports_joined_emoji;
            here() -> Self = Self::detect;
        }
    }
}

pub mod timeline {
    use chat_protocol::server::Message;
    use chat_protocol::{MessageId, Ts};

    use crate::model::timeline::*;

    chat_protocol::renamed_types! {
        Beyond = HistoryEdge;
        Place = ItemPosition;
        Put = InsertResult;
    }
    chat_protocol::renamed_functions! { place_of(message: &Message) -> ItemPosition = position_of; }

    impl HistoryEdge {
        chat_protocol::renamed_constants! {
            Asked: Self = Self::Requested;
            Nothing: Self = Self::End;
        }
    }

    impl Timeline {
        chat_protocol::renamed_functions! {
            acknowledge(self: &mut Self, id: &MessageId, copies: u32) = Self::set_copies;
            asked_newer(self: &mut Self) = Self::set_newer_requested;
            asked_older(self: &mut Self) = Self::set_older_requested;
            go_on(self: &mut Self) = Self::reset_skipped;
            is_far(self: &Self) -> bool = Self::has_skipped_many;
            look_again(self: &mut Self, message: Message) = Self::refresh;
            mark(self: &Self) -> u64 = Self::live_cursor;
            messages_back(self: &Self) -> impl Iterator<Item = &Message> = Self::messages_newest_first;
            note(self: &mut Self, now: Ts, text: String, is_error: bool) = Self::add_note;
            oldest_place(self: &Self) -> Option<ItemPosition> = Self::oldest_position;
            open_anew(self: &mut Self, page: Vec<Message>, more: bool, mark: u64) -> bool = Self::replace_window;
            place(self: &Self, id: &MessageId) -> Option<&ItemPosition> = Self::position;
            presence(self: &mut Self, now: Ts, name: &str, came: bool) = Self::add_presence;
            put(self: &mut Self, message: Message) -> InsertResult = Self::insert;
            put_live(self: &mut Self, message: Message) -> InsertResult = Self::insert_live;
            take_newer(self: &mut Self, page: Vec<Message>, more: bool) = Self::insert_newer;
            take_newest(self: &mut Self, page: Vec<Message>, more: bool) = Self::insert_newest;
            take_older(self: &mut Self, page: Vec<Message>, more: bool) = Self::insert_older;
        }
    }
}

pub mod update {
    use crate::model::state::State;
    use crate::update;

    chat_protocol::renamed_functions! { is_moving(state: &State) -> bool = update::changes_with_time; }
}

pub mod view {
    use crate::text::unread_label::unread_label;

    chat_protocol::renamed_functions! { counts(unread: u32, urgent: u32, short: bool) -> String = unread_label; }
}
