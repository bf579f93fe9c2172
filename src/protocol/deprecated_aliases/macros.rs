//! The macros with which each crate declares its former names.

/// Declares `Old = New;` as a deprecated type.
#[macro_export]
macro_rules! renamed_types {
    ($($old:ident $(<$life:lifetime>)? = $new:ty;)*) => {$(
        #[doc(hidden)]
        #[deprecated = concat!("renamed to `", stringify!($new), "`")]
        pub type $old $(<$life>)? = $new;
    )*};
}

/// Declares `OLD: Type = NEW;` as a deprecated constant. In an `impl`, the constant can stand for a unit variant.
#[macro_export]
macro_rules! renamed_constants {
    ($($old:ident: $type:ty = $new:path;)*) => {$(
        #[doc(hidden)]
        #[deprecated = concat!("renamed to `", stringify!($new), "`")]
        #[allow(non_upper_case_globals)]
        pub const $old: $type = $new;
    )*};
}

/// Declares `old(arguments) -> Result = new;` as a deprecated function that calls `new`. In an `impl`, the function can
/// be a method, or stand for a tuple variant in expressions.
#[macro_export]
macro_rules! renamed_functions {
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

/// Declares `Outer.field: Part;`, after which the fields of `Part` can be used as fields of `Outer`.
#[macro_export]
macro_rules! moved_fields {
    ($($outer:ident.$field:ident: $part:ty;)*) => {$(
        #[doc(hidden)]
        impl std::ops::Deref for $outer {
            type Target = $part;

            fn deref(&self) -> &$part {
                &self.$field
            }
        }

        #[doc(hidden)]
        impl std::ops::DerefMut for $outer {
            fn deref_mut(&mut self) -> &mut $part {
                &mut self.$field
            }
        }
    )*};
}
