//! Former names of types that had the same name as another type. Each module here is named after the public module
//! that imports it.

pub mod args {
    types! { Node = crate::cli::args::NodeArgs; }
}

pub mod listen {
    types! { Counted = crate::listen::CountedConnection; }
}

pub mod links {
    use crate::node::cluster::links::{LinkSettings, LinkTlsError, OwnNode};

    types! {
        Me = OwnNode;
        Search = LinkSettings;
        TlsError = LinkTlsError;
    }
}

pub mod metrics {
    types! { Counted = crate::node::monitoring::metrics::GaugeGuard; }
}

pub mod rooms {
    types! {
        Entry = crate::node::rooms::SubscriptionStart;
        Line = crate::node::rooms::RingLine;
    }
}

pub mod session {
    use crate::node::session::{NodeSession, SessionLimits};

    types! {
        Limits = SessionLimits;
        Session = NodeSession;
    }
}

pub mod store {
    types! { Found = crate::node::store::SearchHits; }
}

pub mod bridge {
    use crate::protocol::bridge::{BridgeHello, BridgeReady};

    types! {
        Hello = BridgeHello;
        Ready = BridgeReady;
    }
}

pub mod commands {
    types! { Command = crate::tui::commands::SlashCommand; }
}

pub mod event {
    use crate::tui::model::event::{DesktopNotification, OutboxChange, TuiEvent};

    types! {
        Change = OutboxChange;
        Event = TuiEvent;
        Notice = DesktopNotification;
    }
}

pub mod room {
    use crate::tui::model::room::{OnlinePeople, TuiRoom};

    types! {
        People = OnlinePeople;
        Room = TuiRoom;
    }
}

pub mod switcher {
    types! { Entry = crate::tui::model::switcher::SwitcherEntry; }
}
