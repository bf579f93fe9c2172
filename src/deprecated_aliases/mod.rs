//! Former names of public items. Programs that were written with them still compile; new code uses the current names.
//!
//! Each module in these files holds the former names of one public module, which imports them with a glob.

/// Declares `Old = New;` as a deprecated type.
macro_rules! types {
    ($($old:ident $(<$life:lifetime>)? = $new:ty;)*) => {$(
        #[doc(hidden)]
        #[deprecated = concat!("renamed to `", stringify!($new), "`")]
        pub type $old $(<$life>)? = $new;
    )*};
}

/// Declares `OLD: Type = NEW;` as a deprecated constant. In an `impl`, the constant can stand for a unit variant.
macro_rules! constants {
    ($($old:ident: $type:ty = $new:path;)*) => {$(
        #[doc(hidden)]
        #[deprecated = concat!("renamed to `", stringify!($new), "`")]
        #[allow(non_upper_case_globals)]
        pub const $old: $type = $new;
    )*};
}

/// Declares `old(arguments) -> Result = new;` as a deprecated function that calls `new`. In an `impl`, the function can
/// be a method, or stand for a tuple variant in expressions.
macro_rules! functions {
    ($($old:ident($($argument:ident: $type:ty),*) $(-> $result:ty)? = $new:path;)*) => {$(
        #[doc(hidden)]
        #[deprecated = concat!("renamed to `", stringify!($new), "`")]
        #[allow(non_snake_case)]
        #[inline]
        pub fn $old($($argument: $type),*) $(-> $result)? {
            $new($($argument),*)
        }
    )*};
}

pub mod delivery;
pub mod gossip;
pub mod node;
mod node_methods;
pub mod shared_type_names;
pub mod signatures;
pub mod tui;
pub mod tui_fields;
pub mod tui_monitor;

pub mod cli {
    /// The former name of the module `exit_error`.
    pub mod stop {
        use std::fmt::Display;

        use crate::cli::process::exit_error::*;

        types! { Stop = ExitError; }
        functions! {
            failed(why: impl Display) -> ExitError = failure;
            wrong(how: impl Display) -> ExitError = usage_error;
            say(program: &str, line: &str) = print_notice;
        }
    }
}

pub mod client {
    pub use self::held::*;

    /// The former name of the module `resume_point`.
    pub mod held {
        use crate::client::ResumePoint;

        types! { Held = ResumePoint; }
    }
}

pub mod protocol {
    /// The former place of `Request::encode`.
    #[doc(hidden)]
    pub mod encode {}

    /// The former name of the module `cluster_secret`.
    pub mod secret {
        pub use crate::protocol::cluster_secret::*;
    }
}

pub mod protocol_bridge {
    use crate::protocol::bridge::EventPosition;

    types! { Place = EventPosition; }
}
