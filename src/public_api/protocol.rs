//! The protocol as plain data.

pub use chat_protocol::{
    Body, Claim, ClientFrame, ErrorCode, Event, FIRST_ROOM, HistoryRange, MessageId, NameKey,
    Nonce, Origin, Re, Refusal, Request, RoomKey, RoomName, RoomRef, Seq, ServerFrame, Text, Ts,
    Uid, UserName, VersionVector, account_text, accounts, bridge, client, cluster_secret, dates,
    decode, encode, error, event, fact, ids, is_name_char, limits, line, names, outgoing_text,
    password, peer, presence, printed, public_url, retired, secret, server, soft, stats, text,
    ticket_code,
};
