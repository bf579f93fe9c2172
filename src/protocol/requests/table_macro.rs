//! The macros that turn a table of requests into types, a parser and the routing.

/// Defines an enum of requests, a struct for each of its variants, and the routing from the one to the other. Each struct
/// names its answer by the trait `$typed`.
macro_rules! request_types {
    (@answer $only:ident) => { answer::$only };
    (@answer $first:ident $second:ident) => { $crate::requests::Either<answer::$first, answer::$second> };
    (
        $(#[$enum_meta:meta])*
        enum $enum:ident: $typed:path;
        $(
            $(#[doc = $doc:literal])*
            $(#[derive($derived:ident)])?
            $row:ident { $($field:ident: $type:ty),* } -> $($answer:ident)|+;
        )*
    ) => {
        $(#[$enum_meta])*
        #[derive(Clone, Debug, PartialEq)]
        pub enum $enum { $($(#[doc = $doc])* $row { $($field: $type),* },)* }

        impl $enum {
            /// Passes the request, as its struct, to the router. This compiles only if the router handles every row.
            #[inline]
            pub fn route<Router, Output>(self, router: Router) -> Output
            where $(Router: $crate::requests::Route<$row, Output>,)*
            {
                match self { $($enum::$row { $($field),* } => router.route($row { $($field),* }),)* }
            }
        }

        $(
            $(#[doc = $doc])*
            #[derive(Clone, Debug, PartialEq $(, $derived)?)]
            pub struct $row { $(pub $field: $type),* }

            impl From<$row> for $enum {
                fn from($row { $($field),* }: $row) -> $enum {
                    $enum::$row { $($field),* }
                }
            }

            impl $typed for $row {
                type Answer = request_types!(@answer $($answer)+);
            }
        )*
    };
}

/// Defines [`ClientFrame`](crate::ClientFrame) with its structs, its parser, its JSON and its rules.
macro_rules! requests {
    (@form) => { super::forms::AsField };
    (@form $form:ident) => { $form };
    ($(
        $(#[doc = $doc:literal])*
        $(#[derive($derived:ident)])?
        $name:literal $row:ident { $($field:ident: $type:ty $(as $form:ident)?),* } $(if $test:ident($tested:literal))?
            -> $($answer:ident)|+ $(, paged by $page:ident)?
            => $right:ident, $shell:ident, $secrecy:expr, $lane:expr, $room:expr, $relay:expr;
    )*) => {
        request_types! {
            /// A client's request. [`decode`](crate::decode::decode) creates it from a line of JSON, and checks every value.
            #[non_exhaustive]
            enum ClientFrame: super::TypedRequest;
            $($(#[doc = $doc])* $(#[derive($derived)])? $row { $($field: $type),* } -> $($answer)|+;)*
        }

        /// The type on the wire and the right of every row.
        pub const RIGHTS: &[(&str, Right)] = &[$(($name, Right::$right),)*];

        $(
            impl $row {
                pub const SHELL_USE: ShellUse = ShellUse::$shell;
            }

            $(impl super::Paginated for $row {
                fn after(mut self, page: &Self::Answer) -> Option<Self> {
                    // A node whose pages do not advance must not keep a client asking.
                    self.$page = Some(super::Page::next(page).filter(|next| self.$page.as_ref() != Some(next))?);
                    Some(self)
                }
            })?
        )*

        impl ClientFrame {
            /// Returns `None` if no row has this type.
            pub(crate) fn read(name: &str, fields: &super::Fields<'_>) -> Result<Option<ClientFrame>, crate::Refusal> {
                Ok(Some(match name {
                    $($name $(if fields.$test($tested))? => ClientFrame::$row {
                        $($field: <requests!(@form $($form)?) as super::Form<$type>>::read(fields, stringify!($field))?),*
                    },)*
                    _ => return Ok(None),
                }))
            }

            /// Returns the request's row in the table.
            #[allow(unused_variables, reason = "a row uses only some of its fields")]
            pub fn rule(&self) -> Rule<'_> {
                match self {
                    $(ClientFrame::$row { $($field),* } => Rule {
                        right: Right::$right,
                        shell_use: ShellUse::$shell,
                        secrecy: $secrecy,
                        lane: $lane,
                        room: $room,
                        relay: $relay,
                    },)*
                }
            }

            #[cfg(test)]
            pub(crate) fn describe(rows: &mut crate::typescript::RequestRows<'_>) {
                $(
                    rows.begin($name, &[$(stringify!($answer)),+]);
                    $(<requests!(@form $($form)?) as super::Form<$type>>::describe(stringify!($field), rows);)*
                )*
            }
        }

        impl serde::Serialize for ClientFrame {
            fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                use serde::ser::SerializeMap;

                let mut line = to.serialize_map(None)?;
                match self {
                    $(ClientFrame::$row { $($field),* } => {
                        line.serialize_entry("type", $name)?;
                        $(<requests!(@form $($form)?) as super::Form<$type>>::write($field, stringify!($field), &mut line)?;)*
                    })*
                }
                line.end()
            }
        }
    };
}
