//! Guesses the real name of a file that a packer has read or written in the wrong code page.

use encoding_rs::{
    BIG5, EUC_KR, Encoding, GBK, IBM866, MACINTOSH, SHIFT_JIS, UTF_8, WINDOWS_1250, WINDOWS_1251,
    WINDOWS_1252,
};
use unicode_normalization::UnicodeNormalization;

/// The characters of the bytes from 128 on, in the code pages 437 and 850 of DOS, which ZIP programs still use.
const DOS_PAGES: [&str; 2] = [
    "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
    └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}",
    "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐\
    └┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{ad}±‗¾¶§÷¸°¨·¹³²■\u{a0}",
];

/// Returns the names from which `garbled` may have come.
pub(crate) fn possible_originals(garbled: &str) -> Vec<String> {
    let pages: [&'static Encoding; 10] = [
        UTF_8,
        WINDOWS_1252,
        WINDOWS_1250,
        WINDOWS_1251,
        IBM866,
        MACINTOSH,
        SHIFT_JIS,
        GBK,
        BIG5,
        EUC_KR,
    ];
    let in_dos = DOS_PAGES.iter().filter_map(|page| to_dos(garbled, page));
    let in_others = pages.iter().filter_map(|page| {
        let (bytes, _, has_failed) = page.encode(garbled);
        (!has_failed).then(|| bytes.into_owned())
    });
    let mut originals = Vec::new();
    for bytes in in_dos.chain(in_others) {
        originals.extend(DOS_PAGES.iter().map(|page| from_dos(&bytes, page)));
        originals.extend(pages.iter().filter_map(|page| {
            let name = page.decode_without_bom_handling_and_without_replacement(&bytes)?;
            Some(name.chars().nfc().collect::<String>())
        }));
    }
    originals
}

fn to_dos(name: &str, page: &str) -> Option<Vec<u8>> {
    let byte_of = |c: char| {
        if c.is_ascii() {
            u8::try_from(c).ok()
        } else {
            u8::try_from(128 + page.chars().position(|other| other == c)?).ok()
        }
    };
    name.chars().map(byte_of).collect()
}

fn from_dos(bytes: &[u8], page: &str) -> String {
    let char_of = |byte: &u8| match byte.checked_sub(128) {
        Some(at) => page.chars().nth(usize::from(at)),
        None => Some(char::from(*byte)),
    };
    bytes.iter().filter_map(char_of).collect()
}
