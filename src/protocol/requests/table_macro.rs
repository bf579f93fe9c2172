//! The macros that turn the table of requests into types and functions.

/// Defines a struct for each row, `RIGHTS`, `ANSWERS`, `ClientFrame::rule`, and `ExtensionRequest`.
macro_rules! requests {
    (
        exceptions {$( $x_name:literal $x_pattern:pat => $x_right:ident; )*}
        released {$(
            $r_name:literal $r:ident { $($r_field:ident: $r_type:ty),* } -> $($r_answer:ident)|+ $(, paged by $r_page:ident)?
                => $r_right:ident, $r_rate:ident, $r_room:expr, $r_relay:expr;
        )*}
        accounts {$(
            $a_name:literal $a:ident { $($a_field:ident: $a_type:ty),* } -> $($a_answer:ident)|+ $(, paged by $a_page:ident)?
                => $a_right:ident, $a_rate:ident, $a_room:expr, $a_relay:expr;
        )*}
        extensions {$(
            $(#[$meta:meta])*
            $name:literal $e:ident { $($field:ident: $type:ty),* } -> $($answer:ident)|+ $(, paged by $page:ident)?
                => $right:ident, $rate:ident, $room:expr, $relay:expr;
        )*}
    ) => {
        /// The name and the right of every request.
        pub const RIGHTS: &[(&str, Right)] = &[
            $(($x_name, Right::$x_right),)* $(($r_name, Right::$r_right),)*
            $(($a_name, Right::$a_right),)* $(($name, Right::$right),)*
        ];

        /// Pairs the name of each request with each type in [`answer`] that answers it.
        #[cfg(test)]
        pub(crate) const ANSWERS: &[(&str, &str)] = &[
            $($(($r_name, stringify!($r_answer)),)+)* $($(($a_name, stringify!($a_answer)),)+)*
            $($(($name, stringify!($answer)),)+)*
        ];

        $(
            #[derive(Clone, Debug)]
            pub struct $r { $(pub $r_field: $r_type),* }
            typed_request!($r { $($r_field),* } => ClientFrame::$r { $($r_field),* }, $($r_answer)|+ $(, $r_page)?);
        )*
        $(
            #[derive(Clone, Debug)]
            pub struct $a { $(pub $a_field: $a_type),* }
            typed_request!($a { $($a_field),* } => AccountRequest::$a { $($a_field),* }, $($a_answer)|+ $(, $a_page)?);
        )*
        $(
            $(#[$meta])*
            #[derive(Clone, Debug, PartialEq, serde::Serialize)]
            #[serde(tag = "type", rename = $name)]
            #[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
            pub struct $e { $(#[serde(skip_serializing_if = "Field::is_absent")] pub $field: $type),* }
            typed_request!($e { $($field),* } => ExtensionRequest::$e($e { $($field),* }), $($answer)|+ $(, $page)?);

            impl From<$e> for ExtensionRequest {
                fn from(request: $e) -> ExtensionRequest {
                    ExtensionRequest::$e(request)
                }
            }
        )*

        /// Methods of [`ClientFrame`] that are not in the public API.
        pub trait ClientFrameExt {
            fn rule(&self) -> Rule<'_>;
        }

        impl ClientFrameExt for ClientFrame {
            #[inline]
            #[allow(unused_variables, reason = "a row uses only some of its fields")]
            fn rule(&self) -> Rule<'_> {
                let (right, rate, room, relay) = match self {
                    $(ClientFrame::$r { $($r_field),* } => (Right::$r_right, Rate::$r_rate, $r_room, $r_relay),)*
                    ClientFrame::Account(request) => match request {
                        $($x_pattern => (Right::$x_right, Rate::Other, NoRoom, Forward),)*
                        $(AccountRequest::$a { $($a_field),* } => (Right::$a_right, Rate::$a_rate, $a_room, $a_relay),)*
                    },
                };
                Rule { right, rate, room, relay }
            }
        }

        /// A request that came after version 0.2.0. An older node answers it with `unknown_type`.
        #[derive(Clone, Debug, PartialEq, serde::Serialize)]
        #[serde(untagged)]
        #[cfg_attr(test, derive(ts_rs::TS))]
        pub enum ExtensionRequest { $($e(#[cfg_attr(test, ts(inline))] $e),)* }

        impl ExtensionRequest {
            /// Returns `None` if the type is not that of an extension.
            pub(super) fn decode(fields: &Fields<'_>) -> Result<Option<ExtensionRequest>, Refusal> {
                Ok(match fields.get::<String>("type")?.as_str() {
                    $($name => Some($e { $($field: fields.get(stringify!($field))?),* }.into()),)*
                    _ => None,
                })
            }

            #[allow(unused_variables, reason = "a row uses only some of its fields")]
            pub fn rule(&self) -> Rule<'_> {
                let (right, rate, room, relay) = match self {
                    $(ExtensionRequest::$e($e { $($field),* }) => (Right::$right, Rate::$rate, $room, $relay),)*
                };
                Rule { right, rate, room, relay }
            }
        }
    };
}

/// Implements `TypedRequest` for the struct of a row, and `Paged` if the row names a field for that.
macro_rules! typed_request {
    (@answer $only:ident) => { answer::$only };
    (@answer $first:ident $second:ident) => { Either<answer::$first, answer::$second> };
    ($request:ident { $($field:ident),* } => $frame:expr, $($answer:ident)|+ $(, $page:ident)?) => {
        impl From<$request> for AnyRequest {
            fn from($request { $($field),* }: $request) -> AnyRequest {
                $frame.into()
            }
        }

        impl TypedRequest for $request {
            type Answer = typed_request!(@answer $($answer)+);
        }

        $(impl Paged for $request {
            fn after(mut self, page: &Self::Answer) -> Option<Self> {
                // A node whose pages do not advance must not keep a client asking.
                self.$page = Some(page.next().filter(|next| self.$page.as_ref() != Some(next))?);
                Some(self)
            }
        })?
    };
}
