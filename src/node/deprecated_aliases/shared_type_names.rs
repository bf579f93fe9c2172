//! Former names of types that had the same name as another type. Each module here is named after the public module
//! that imports it.

pub mod links {
    use crate::cluster::links::{LinkSettings, LinkTlsError, OwnNode};

    chat_protocol::renamed_types! {
        Me = OwnNode;
        Search = LinkSettings;
        TlsError = LinkTlsError;
    }
}

pub mod metrics {
    chat_protocol::renamed_types! { Counted = crate::monitoring::metrics::GaugeGuard; }
}

pub mod rooms {
    chat_protocol::renamed_types! {
        Entry = crate::rooms::SubscriptionStart;
        Line = crate::rooms::RingLine;
    }
}

pub mod session {
    use crate::session::{NodeSession, SessionLimits};

    chat_protocol::renamed_types! {
        Limits = SessionLimits;
        Session = NodeSession;
    }
}

pub mod store {
    chat_protocol::renamed_types! { Found = crate::store::SearchHits; }
}
