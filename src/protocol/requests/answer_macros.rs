//! The macros that turn a table of frames into types and a parser.

/// Defines an enum of frames, and a type for each of its variants. `rows` has the attributes of the structs among these types.
macro_rules! frames {
    (@type $enum:ident $attributes:tt $row:ident ($type:ty)) => {
        pub type $row = $type;
        frames!(@convert $enum $row, (answer), answer);
    };
    (@type $enum:ident [$(#[$row_meta:meta])*] $row:ident { $($(#[$meta:meta])* $field:ident: $type:ty),* $(,)? }) => {
        #[derive(Clone, Debug, PartialEq, serde::Deserialize)]
        $(#[$row_meta])*
        pub struct $row { $($(#[$meta])* pub $field: $type),* }
        frames!(@convert $enum $row, { $($field),* }, $row { $($field),* });
    };
    (@convert $enum:ident $row:ident, $fields:tt, $($value:tt)*) => {
        impl $crate::requests::Answer<$enum> for $row {
            fn from_frame(frame: $enum) -> Option<Self> {
                let $enum::$row $fields = frame else { return None };
                Some($($value)*)
            }
        }

        impl From<$row> for $enum {
            fn from($($value)*: $row) -> $enum {
                $enum::$row $fields
            }
        }
    };
    ($(#[$enum_meta:meta])* enum $enum:ident, rows $attributes:tt; $($(#[$doc:meta])* $name:literal $row:ident $fields:tt,)*) => {
        #[derive(Clone, Debug, PartialEq, serde::Serialize)]
        $(#[$enum_meta])*
        pub enum $enum { $($(#[$doc])* #[serde(rename = $name)] $row $fields,)* }

        $(frames!(@type $enum $attributes $row $fields);)*

        impl $enum {
            /// Parses a line whose type is `name`.
            pub(crate) fn read(name: &str, line: &str) -> Result<$enum, serde_json::Error> {
                match name {
                    $($name => serde_json::from_str::<$row>(line).map($enum::from),)*
                    _ => Err(serde::de::Error::custom(format_args!("unknown frame {name:?}"))),
                }
            }
        }

        impl<A: Into<$enum>, B: Into<$enum>> From<$crate::requests::Either<A, B>> for $enum {
            fn from(answer: $crate::requests::Either<A, B>) -> $enum {
                match answer {
                    $crate::requests::Either::First(first) => first.into(),
                    $crate::requests::Either::Second(second) => second.into(),
                }
            }
        }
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
