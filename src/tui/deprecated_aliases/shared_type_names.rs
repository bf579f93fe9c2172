//! Former names of types that had the same name as another type. Each module here is named after the public module
//! that imports it.

pub mod commands {
    chat_protocol::renamed_types! { Command = crate::commands::SlashCommand; }
}

pub mod event {
    use crate::model::event::{DesktopNotification, OutboxChange, TuiEvent};

    chat_protocol::renamed_types! {
        Change = OutboxChange;
        Event = TuiEvent;
        Notice = DesktopNotification;
    }
}

pub mod room {
    use crate::model::room::{OnlinePeople, TuiRoom};

    chat_protocol::renamed_types! {
        People = OnlinePeople;
        Room = TuiRoom;
    }
}

pub mod switcher {
    chat_protocol::renamed_types! { Entry = crate::model::switcher::SwitcherEntry; }
}
