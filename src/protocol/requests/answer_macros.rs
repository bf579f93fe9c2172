//! The macros that turn the lists of frames in `answer.rs` into types.

macro_rules! answer {
    ($type:ty, $pattern:pat => $value:expr) => {
        impl Answer for $type {
            fn from_frame(frame: AnyFrame) -> Option<Self> {
                let $pattern = frame else { return None };
                Some($value)
            }
        }
    };
}

macro_rules! released_frames {
    ($($name:ident($type:ty),)*) => {$(
        pub type $name = $type;
        answer!($name, AnyFrame::Released(ServerFrame::$name(answer)) => answer);
    )*};
}

macro_rules! account_frames {
    ($($name:ident { $($field:ident: $type:ty),* },)*) => {$(
        #[derive(Clone, Debug)]
        pub struct $name { $(pub $field: $type),* }
        answer!(
            $name,
            AnyFrame::Released(ServerFrame::Account(AccountAnswer::$name { re: _, $($field),* })) => $name { $($field),* }
        );

        impl $name {
            pub fn into_released(self) -> AccountAnswer {
                AccountAnswer::$name { re: None, $($field: self.$field),* }
            }
        }
    )*};
}

macro_rules! extension_frames {
    (@type $name:ident ($type:ty)) => {
        pub type $name = $type;
        extension_frames!(@convert $name, (answer), answer);
    };
    (@type $name:ident { $($(#[$meta:meta])* $field:ident: $type:ty),* $(,)? }) => {
        #[derive(Clone, Debug)]
        pub struct $name { $(pub $field: $type),* }
        extension_frames!(@convert $name, { $($field),* }, $name { $($field),* });
    };
    (@convert $name:ident, $fields:tt, $($value:tt)*) => {
        answer!($name, AnyFrame::Extension(ExtensionFrame { body: ExtensionBody::$name $fields, .. }) => $($value)*);

        impl From<$name> for ExtensionBody {
            fn from($($value)*: $name) -> ExtensionBody {
                ExtensionBody::$name $fields
            }
        }
    };
    ($($(#[$doc:meta])* $name:ident $fields:tt,)*) => {
        /// The type and the fields of a frame that came after version 0.2.0. Older clients ignore it.
        #[derive(Clone, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
        #[serde(tag = "type", rename_all = "snake_case")]
        #[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
        pub enum ExtensionBody { $($(#[$doc])* $name $fields,)* }

        $(extension_frames!(@type $name $fields);)*
    };
}

macro_rules! pages {
    (@next $page:ident $($list:ident)*) => { Option::clone(&$page.next) };
    (@more $page:ident $list:ident) => { $page.$list.last().filter(|_| $page.more).map(|last| last.ts) };
    ($($name:ident [$($list:ident),*] $kind:ident $position:ty;)*) => {$(
        impl Page for $name {
            type Position = $position;

            fn next(&self) -> Option<$position> {
                pages!(@$kind self $($list)*)
            }

            fn with_earlier(mut self, earlier: Option<Self>) -> Self {
                if let Some(earlier) = earlier {
                    $(self.$list.splice(..0, earlier.$list);)*
                }
                self
            }
        }
    )*};
}
