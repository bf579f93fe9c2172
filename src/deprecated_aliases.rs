//! Former names of public items. Programs that were written with them still compile; new code uses the current names.

use crate::cli::args::{Reached, Web};

chat_protocol::moved_fields! { Web.reached: Reached; }

pub mod cli {
    /// The former name of the module `exit_error`.
    pub mod stop {
        use std::fmt::Display;

        use crate::cli::process::exit_error::*;

        chat_protocol::renamed_types! { Stop = ExitError; }
        chat_protocol::renamed_functions! {
            failed(why: impl Display) -> ExitError = failure;
            wrong(how: impl Display) -> ExitError = usage_error;
            say(program: &str, line: &str) = print_notice;
        }
    }
}

pub mod args {
    chat_protocol::renamed_types! { Node = crate::cli::args::NodeArgs; }
}
