//! Former names of public items. Programs that were written with them still compile; new code uses the current names.
//!
//! Each module in these files holds the former names of one public module, which imports them with a glob.

mod macros;

pub mod protocol {
    /// The former place of `Request::encode`.
    #[doc(hidden)]
    pub mod encode {}

    /// The former name of the module `cluster_secret`.
    pub mod secret {
        pub use crate::cluster_secret::*;
    }
}

pub mod protocol_bridge {
    use crate::bridge::EventPosition;

    crate::renamed_types! { Place = EventPosition; }
}

pub mod bridge {
    use crate::bridge::{BridgeHello, BridgeReady};

    crate::renamed_types! {
        Hello = BridgeHello;
        Ready = BridgeReady;
    }
}
