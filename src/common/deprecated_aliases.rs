//! Former names of public items. Programs that were written with them still compile; new code uses the current names.

pub mod listen {
    chat_protocol::renamed_types! { Counted = crate::listen::CountedConnection; }
}
