//! Packets carry the frames of [`PeerFrame`] over NATS, which may lose any message and limits its size. A packet is a
//! list of frames that arrives whole or not at all. It travels in one or more *fragments*, each in a NATS message. This
//! module does no I/O.
//!
//! A node numbers its broadcast packets, and separately its direct ones. By the numbers, a receiver notices a lost
//! broadcast, and refuses a recorded packet that somebody publishes again.

use bytes::{Buf, BufMut};
use chat_protocol::peer::{PeerBuffer, PeerFrame, PeerFrameError};

use crate::cluster::replication::LinkId;

/// Maximum bytes of content in one NATS message. Larger messages would delay all others on their way.
pub const MESSAGE_BYTES_MAX: usize = 256 * 1024;

/// Maximum fragments of a packet, which makes 64 MiB. The largest packet is the list of a node's online users.
const FRAGMENTS_MAX: usize = 256;

#[derive(Debug, PartialEq, Eq)]
pub struct Fragment<'a> {
    pub sender: LinkId,
    /// The packet's number.
    pub number: u64,
    index: u8,
    last_index: u8,
    bytes: &'a [u8],
}

/// Encodes frames as the content of a packet.
///
/// # Errors
/// `TooLong`, for a frame or for all of them together.
pub fn encode_frames(frames: &[PeerFrame]) -> Result<Vec<u8>, PeerFrameError> {
    let mut packet = Vec::new();
    for frame in frames {
        packet.extend_from_slice(&frame.encode()?);
    }
    if packet.len() <= FRAGMENTS_MAX * MESSAGE_BYTES_MAX {
        Ok(packet)
    } else {
        Err(PeerFrameError::TooLong(packet.len()))
    }
}

/// Returns the frames of a packet, without those of unknown types.
///
/// # Errors
/// `Malformed`, `TooLong`.
pub fn decode_frames(packet: &[u8]) -> Result<Vec<PeerFrame>, PeerFrameError> {
    let mut buffer = PeerBuffer::default();
    buffer.space().extend_from_slice(packet);
    let mut frames = Vec::new();
    while let Some(json) = buffer.next_frame()? {
        frames.extend(PeerFrame::decode(&json)?);
    }
    Ok(frames)
}

/// Splits a packet from [`encode_frames`] into encoded fragments.
pub fn split(sender: LinkId, number: u64, packet: &[u8]) -> Vec<Vec<u8>> {
    let chunks = packet.chunks(MESSAGE_BYTES_MAX);
    let last_index = chunks.len().saturating_sub(1) as u8;
    let fragment = |(index, bytes): (usize, &[u8])| {
        let mut fragment = Vec::new();
        fragment.put_u64(sender.0);
        fragment.put_u64(number);
        fragment.put_u8(index as u8);
        fragment.put_u8(last_index);
        fragment.put_slice(bytes);
        fragment
    };
    chunks.enumerate().map(fragment).collect()
}

impl Fragment<'_> {
    pub fn parse(mut bytes: &[u8]) -> Option<Fragment<'_>> {
        Some(Fragment {
            sender: LinkId(bytes.try_get_u64().ok()?),
            number: bytes.try_get_u64().ok()?,
            index: bytes.try_get_u8().ok()?,
            last_index: bytes.try_get_u8().ok()?,
            bytes,
        })
    }
}

/// Joins the fragments of one sender's broadcast packets, or of its direct ones.
#[derive(Debug, Default)]
pub struct Reassembly {
    /// The number of the last whole packet.
    last: u64,
    /// The number of the unfinished packet, and the index of its next fragment.
    next: (u64, usize),
    bytes: Vec<u8>,
}

/// A packet whose fragments have all arrived.
#[derive(Debug, PartialEq, Eq)]
pub struct WholePacket {
    pub bytes: Vec<u8>,
    /// True if the number follows that of the previous whole packet.
    pub is_next: bool,
}

impl Reassembly {
    /// Continues after the packet with this number.
    pub fn after(last: u64) -> Reassembly {
        Reassembly {
            last,
            ..Reassembly::default()
        }
    }

    /// Adds a fragment, and returns its packet if that is complete now. Ignores old and repeated fragments.
    pub fn add(&mut self, fragment: &Fragment) -> Option<WholePacket> {
        let number = fragment.number;
        let index = usize::from(fragment.index);
        if number <= self.last {
            return None;
        }
        if index == 0 && number > self.next.0 {
            self.bytes.clear();
        } else if (number, index) != self.next {
            return None;
        }
        self.bytes.extend_from_slice(fragment.bytes);
        self.next = (number, index + 1);
        (fragment.index == fragment.last_index).then(|| WholePacket {
            bytes: std::mem::take(&mut self.bytes),
            is_next: std::mem::replace(&mut self.last, number) == number - 1,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the three fragments of a packet that consists of its number.
    fn fragments(number: u8) -> Vec<Vec<u8>> {
        let packet = vec![number; 2 * MESSAGE_BYTES_MAX + 1];
        split(LinkId(7), number.into(), &packet)
    }

    /// Returns the first byte and `is_next` of each packet that the fragments complete.
    fn receive(fragments: &[Vec<u8>]) -> Vec<(u8, bool)> {
        let mut reassembly = Reassembly::default();
        let add = |bytes: &Vec<u8>| reassembly.add(&Fragment::parse(bytes).unwrap());
        let check = |whole: WholePacket| {
            assert!(whole.bytes == vec![whole.bytes[0]; 2 * MESSAGE_BYTES_MAX + 1]);
            (whole.bytes[0], whole.is_next)
        };
        fragments.iter().filter_map(add).map(check).collect()
    }

    #[test]
    fn long_packets_arrive_whole() {
        let all = [fragments(1), fragments(2)].concat();
        assert_eq!(receive(&all), [(1, true), (2, true)]);
    }

    #[test]
    fn a_lost_fragment_loses_its_packet_and_the_next_packet_shows_the_loss() {
        for lost in 0..3 {
            let mut all = [fragments(1), fragments(2)].concat();
            all.remove(lost);
            assert_eq!(receive(&all), [(2, false)], "fragment {lost}");
        }
    }

    #[test]
    fn recorded_fragments_that_are_published_again_change_nothing() {
        let one = fragments(1);
        let two = fragments(2);
        let all = [&one[..], &two[..2], &one[..], &two[..], &two[..]].concat();
        assert_eq!(receive(&all), [(1, true), (2, true)]);
    }

    #[test]
    fn a_fact_keeps_the_fields_of_a_later_version() {
        let json = r#"{"origin":"n1-a","seq":1,"ts":5,"by":{"as":"machine"},"changes":[{"kind":"team","later":3}]}"#;
        let facts = vec![serde_json::from_str(json).unwrap()];
        let packet = encode_frames(&[PeerFrame::Facts { facts, more: false }]).unwrap();
        let relayed = encode_frames(&decode_frames(&packet).unwrap()).unwrap();
        assert!(String::from_utf8_lossy(&relayed).contains(json));
    }

    #[test]
    fn a_frame_of_a_later_version_is_skipped() {
        let mut packet = [&10u32.to_be_bytes()[..], br#"{"new":{}}"#].concat();
        packet.extend(encode_frames(&[PeerFrame::Leaving {}]).unwrap());
        assert_eq!(decode_frames(&packet).unwrap(), [PeerFrame::Leaving {}]);
    }
}
