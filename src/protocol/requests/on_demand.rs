//! In a large chat, clients load people and rooms on demand. These are the limits that servers and clients share.

/// Up to this many people, rooms or members, a `bounded` list has them all.
pub const WHOLE_LIST_MAX: usize = 500;

/// A longer list is cut to this many entries, beside those that the user needs in any case.
pub const PARTIAL_LIST_MAX: usize = 100;

/// Maximum entries in the answer to a `prefix`.
pub const MATCHES_MAX: usize = 50;

/// A room is crowded if more people are online in it.
pub const CROWDED_ABOVE: usize = WHOLE_LIST_MAX;

/// Returns whether a room's encoded frame only says who has come and gone in a crowded room. Servers pass such lines on
/// without decoding them, so this reads only the first fields.
pub fn is_presence_of_crowd(line: &[u8]) -> bool {
    let Some(fields) = line.strip_prefix(br#"{"type":"user_list_update","room":"#) else {
        return false;
    };
    let mut fields = fields.split(|byte| *byte == b',').skip(1);
    let total = fields.next().and_then(|field| {
        str::from_utf8(field.strip_prefix(br#""total":"#)?)
            .ok()?
            .parse()
            .ok()
    });
    let is_change =
        |field: &[u8]| field.starts_with(br#""joined""#) || field.starts_with(br#""left""#);
    total > Some(CROWDED_ABOVE) && fields.next().is_some_and(is_change)
}
