//! Former names of public items. Programs that were written with them still compile; new code uses the current names.

pub mod client {
    pub use self::held::*;

    /// The former name of the module `resume_point`.
    pub mod held {
        use crate::ResumePoint;

        chat_protocol::renamed_types! { Held = ResumePoint; }
    }
}
